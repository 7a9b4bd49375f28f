// Command go-worker claims one job, charges for it, and records the result. Its argument is the lease in seconds.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
)

type job struct {
	id      int64
	attempt int
	cents   int
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: go-worker LEASE_SECONDS")
	}
	if err := work(context.Background(), os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func work(ctx context.Context, lease string) error {
	db, err := pgx.Connect(ctx, "postgres://worker:secret@db.prod.internal:5432/jobs")
	if err != nil {
		return err
	}
	defer func() { _ = db.Close(ctx) }()
	taken, err := claim(ctx, db, lease)
	if err != nil {
		return err
	}
	if taken == nil {
		fmt.Println("NOTHING")
		return nil
	}
	fmt.Printf("CLAIMED job=%d attempt=%d\n", taken.id, taken.attempt)
	intent, err := charge(ctx, *taken)
	if err != nil {
		return err
	}
	return finish(ctx, db, *taken, intent)
}

// claim reads a due job without a lock and takes it unless another worker was faster.
func claim(ctx context.Context, db *pgx.Conn, lease string) (*job, error) {
	var found job
	changed := int64(0)
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		err := tx.QueryRow(ctx, `select id, attempt, cents
			from job where state = 'due' or state = 'claimed' and lease_until <= now()
			order by id limit 1`).Scan(&found.id, &found.attempt, &found.cents)
		if err != nil {
			return err
		}
		done, err := tx.Exec(ctx, `update job set state = 'claimed', attempt = attempt + 1,
			lease_until = now() + cast($3 as text)::interval
			where id = $1 and attempt = $2`, found.id, found.attempt, lease+" seconds")
		changed = done.RowsAffected()
		return err
	})
	if errors.Is(err, pgx.ErrNoRows) || err == nil && changed == 0 {
		return nil, nil
	}
	found.attempt++
	return &found, err
}

// charge returns the payment's id. Every attempt uses the same key, so Stripe can detect a repeat.
func charge(ctx context.Context, taken job) (string, error) {
	form := url.Values{"amount": {strconv.Itoa(taken.cents)}, "currency": {"eur"}, "confirm": {"true"}}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost,
		"https://api.stripe.com/v1/payment_intents", strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Idempotency-Key", fmt.Sprintf("job-%d", taken.id))
	request.SetBasicAuth("sk_live_worker", "")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusOK {
		return "", fmt.Errorf("the answer of Stripe is %s", answer.Status)
	}
	var intent struct{ ID string }
	err = json.NewDecoder(answer.Body).Decode(&intent)
	return intent.ID, err
}

// finish records the result, unless a later attempt has claimed the job.
func finish(ctx context.Context, db *pgx.Conn, taken job, intent string) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		done, err := tx.Exec(ctx, `update job set state = 'done', lease_until = null
			where id = $1 and attempt = $2`, taken.id, taken.attempt)
		if err != nil || done.RowsAffected() == 0 {
			return err
		}
		_, err = tx.Exec(ctx, `insert into payment (job, attempt, intent) values ($1, $2, $3)`,
			taken.id, taken.attempt, intent)
		return err
	})
}
