package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

type order struct {
	ID       int
	Customer string
	Cents    int64
}

// serve accepts orders and requests for reports, and enqueues a job for each.
func serve(ctx context.Context, db *pgxpool.Pool) error {
	queue, err := river.NewClient(riverpgxv5.New(db), &river.Config{})
	if err != nil {
		return err
	}

	// The client chooses the ID, and repeats a request that fails. An order and its job are committed together.
	http.Handle("POST /orders", accept(func(ctx context.Context, o order) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			saved, err := tx.Exec(ctx, "insert into orders (id, customer, cents) values ($1, $2, $3) on conflict do nothing",
				o.ID, o.Customer, o.Cents)
			if err != nil || saved.RowsAffected() == 0 {
				return err
			}
			if bug == "enqueues-early" {
				_, err = queue.Insert(ctx, chargeArgs{o.ID}, nil)
				return err
			}
			_, err = queue.InsertTx(ctx, tx, chargeArgs{o.ID}, nil)
			return err
		})
	}))

	http.Handle("POST /reports", accept(func(ctx context.Context, args reportArgs) error {
		_, err := queue.Insert(ctx, args, &river.InsertOpts{UniqueOpts: river.UniqueOpts{ByArgs: true}})
		return err
	}))

	go logBacklog(ctx, db)
	return http.ListenAndServe(":3000", nil)
}

func accept[T any](save func(context.Context, T) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body T
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		} else if err := save(r.Context(), body); err != nil {
			log.Print(err)
			w.WriteHeader(http.StatusInternalServerError)
		} else {
			w.WriteHeader(http.StatusAccepted)
		}
	}
}

// logBacklog reports a metric, for an alert on the backlog.
func logBacklog(ctx context.Context, db *pgxpool.Pool) {
	for range time.Tick(time.Minute) {
		var count int
		if err := db.QueryRow(ctx, "select count(*) from orders where status = 'new'").Scan(&count); err != nil {
			log.Print(err)
			continue
		}
		log.Println("backlog", count)
	}
}
