package main

import (
	"context"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type order struct{}

func (order) Kind() string { return "order" }

func main() {
	ctx, workers := context.Background(), river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[order]) error {
		_, err := http.Post("https://api.parcels.example/parcels", "application/json", nil)
		return err
	}))
	driver := riverpgxv5.New(must(pgxpool.New(ctx, os.Getenv("DATABASE_URL"))))
	client := must(
		river.NewClient(
			driver,
			&river.Config{Queues: map[string]river.QueueConfig{"default": {MaxWorkers: 10}}, Workers: workers},
		),
	)
	must(must(rivermigrate.New(driver, nil)).Migrate(ctx, rivermigrate.DirectionUp, nil))
	if len(os.Args) > 1 {
		must(client.Insert(ctx, order{}, nil))
		return
	}
	must(0, client.Start(ctx))
	<-client.Stopped()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
