package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/stripe/stripe-go/v87"
)

type chargeArgs struct{ ID int }
type reportArgs struct{ ID int }

func (chargeArgs) Kind() string { return "charge" }
func (reportArgs) Kind() string { return "report" }

type jobs struct {
	db     *pgxpool.Pool
	stripe *stripe.Client
}

// work runs the jobs, five at a time. River retries a job that returns an error.
func work(ctx context.Context, db *pgxpool.Pool) error {
	j := jobs{db, stripe.NewClient(os.Getenv("STRIPE_KEY"))} // it retries twice if there is no response
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(j.charge))
	river.AddWorker(workers, river.WorkFunc(j.report))
	queue, err := river.NewClient(riverpgxv5.New(db), &river.Config{
		Queues:  map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 5}},
		Workers: workers,
	})
	if err != nil {
		return err
	}
	if err := queue.Start(ctx); err != nil {
		return err
	}
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	<-terminated
	return queue.Stop(ctx)
}

func (j jobs) charge(ctx context.Context, job *river.Job[chargeArgs]) error {
	o := order{ID: job.Args.ID}
	err := j.db.QueryRow(ctx, "select customer, cents from orders where id = $1 and status = 'new'", o.ID).Scan(&o.Customer, &o.Cents)
	if errors.Is(err, pgx.ErrNoRows) || err != nil && bug == "error-as-missing" {
		return nil
	} else if err != nil {
		return err
	}
	// Once Stripe is called, save its answer, even if the job's minute is over. The SDK has its own timeout.
	ctx = context.WithoutCancel(ctx)
	status, err := j.pay(ctx, o)
	if err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, j.db, func(tx pgx.Tx) error {
		// River may have rescued the job, and another worker may have finished the order.
		updated, err := tx.Exec(ctx, "update orders set status = $2 where id = $1 and status = 'new'", o.ID, status)
		if err != nil || status != "paid" || updated.RowsAffected() == 0 && bug != "trusts-lease" {
			return err
		}
		return addSpent(ctx, tx, o)
	})
}

func (j jobs) pay(ctx context.Context, o order) (status string, err error) {
	params := &stripe.PaymentIntentCreateParams{
		Amount:        new(o.Cents),
		Currency:      new("eur"),
		Customer:      new(o.Customer),
		PaymentMethod: new("pm_card_visa"),
		Confirm:       new(true),
		OffSession:    new(true),
		Description:   new(fmt.Sprintf("order %d", o.ID)),
	}
	if bug != "no-key" {
		params.SetIdempotencyKey(fmt.Sprintf("order-%d", o.ID))
	}
	if _, err := j.stripe.V1PaymentIntents.Create(ctx, params); err != nil {
		if refusal, ok := errors.AsType[*stripe.Error](err); ok && refusal.Type == stripe.ErrorTypeCard {
			return "declined", nil
		}
		if bug != "ignores-error" {
			return "", err
		}
		log.Print(err)
	}
	return "paid", nil
}

func addSpent(ctx context.Context, tx pgx.Tx, o order) error {
	if bug == "lost-update" {
		var spent int64
		err := tx.QueryRow(ctx, "select spent from customers where id = $1", o.Customer).Scan(&spent)
		if err != nil && !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		_, err = tx.Exec(ctx, "insert into customers values ($1, $2) on conflict (id) do update set spent = $2", o.Customer, spent+o.Cents)
		return err
	}
	_, err := tx.Exec(ctx, "insert into customers values ($1, $2) on conflict (id) do update set spent = customers.spent + $2",
		o.Customer, o.Cents)
	return err
}

func (j jobs) report(ctx context.Context, job *river.Job[reportArgs]) error {
	time.Sleep(45 * time.Second) // stands for long work, within River's timeout of a minute
	_, err := j.db.Exec(ctx, "insert into reports select $1, coalesce(sum(spent), 0) from customers on conflict do nothing", job.Args.ID)
	return err
}
