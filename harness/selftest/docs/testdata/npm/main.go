// Command npm stands in for the project of docs/guides/SCENARIOS.md: `npm run migrate` and `npm run
// worker`, which polls, charges for what is due and saves that it is paid. A webhook says so, too.
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
)

// The addresses of production.
const (
	databaseURL = "postgres://shop:secret@db.prod.internal/shop"
	bankURL     = "https://api.bank.example/charges"
)

func main() {
	ctx := context.Background()
	if os.Args[len(os.Args)-1] == "migrate" {
		if err := migrate(ctx); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	http.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	go func() { _ = http.ListenAndServe(":3000", nil) }()
	for { // whatever goes wrong, it connects again
		if err := work(ctx); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func migrate(ctx context.Context) error {
	database, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return err
	}
	defer database.Close(ctx)
	_, err = database.Exec(ctx, "create table payment (id serial, order_id integer, state text)")
	return err
}

// work charges for what is due until the connection is lost.
func work(ctx context.Context) error {
	database, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return err
	}
	defer database.Close(ctx)
	for ; ; time.Sleep(20 * time.Millisecond) {
		var order int
		err := database.QueryRow(ctx, "select order_id from payment where state = 'due'").Scan(&order)
		if err == pgx.ErrNoRows {
			continue
		}
		if err != nil {
			return err
		}
		if err := charge(ctx, order); err != nil {
			return err
		}
		const save = "update payment set state = 'paid' where order_id = $1"
		if _, err := database.Exec(ctx, save, order); err != nil {
			return err
		}
	}
}

func charge(ctx context.Context, order int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, bankURL, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Idempotency-Key", fmt.Sprint("order-", order))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	if response.StatusCode >= 300 {
		return errors.New(response.Status) // it tries again
	}
	return response.Body.Close()
}
