// Command charge charges for orders at Stripe. As with Stripe's SDKs, each attempt gets a new idempotency key, so a
// card can be charged twice, unless FIXED is set. It stands in for the project in the README.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

const databaseURL = "postgres://shop:secret@localhost:5432/shop"

func main() {
	ctx := context.Background()
	database, err := pgx.Connect(ctx, databaseURL)
	if err == nil && os.Args[len(os.Args)-1] == "migrate" {
		_, err = database.Exec(ctx, `create table orders (id serial primary key, amount_cents integer not null,
			status text not null default 'pending')`)
	} else {
		for ; err == nil; time.Sleep(500 * time.Millisecond) {
			err = pgx.BeginFunc(ctx, database, work)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func work(tx pgx.Tx) error {
	ctx := context.Background()
	var order, amount int
	err := tx.QueryRow(ctx, `select id, amount_cents from orders where status = 'pending'
		limit 1 for update skip locked`).Scan(&order, &amount)
	if err == pgx.ErrNoRows {
		return nil
	}
	if err == nil {
		err = charge(ctx, order, amount)
	}
	if err == errRefused {
		_, err = tx.Exec(ctx, "update orders set status = 'failed' where id = $1", order)
	} else if err == nil {
		_, err = tx.Exec(ctx, "update orders set status = 'paid' where id = $1", order)
	}
	return err
}

var errRefused = errors.New("the charge is refused for good")

func charge(ctx context.Context, order, amount int) error {
	form := url.Values{"amount": {strconv.Itoa(amount)}, "currency": {"eur"}, "confirm": {"true"}}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://api.stripe.com/v1/payment_intents",
		strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	key := rand.Text()
	if os.Getenv("FIXED") != "" {
		key = fmt.Sprint("order-", order)
	}
	request.Header.Set("Idempotency-Key", key)
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusBadRequest {
		return errRefused
	} else if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the charge has failed: %s", response.Status)
	}
	return nil
}
