// Command queue runs a River job: `queue migrate`, `queue insert`, `queue work`.
package main

import (
	"context"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type order struct{}

func (order) Kind() string { return "order" }

type shop struct{ river.WorkerDefaults[order] }

func (*shop) Timeout(*river.Job[order]) time.Duration { return time.Second }
func (*shop) NextRetry(*river.Job[order]) time.Time   { return time.Now() }
func (*shop) Work(context.Context, *river.Job[order]) error {
	_, err := http.Post("https://api.shop.example/orders", "", nil)
	return err
}

func main() {
	ctx := context.Background()
	driver := riverpgxv5.New(must(pgxpool.New(ctx, "postgres://shop:secret@db.internal/shop")))
	config := &river.Config{Workers: river.NewWorkers()}
	river.AddWorker(config.Workers, &shop{})
	switch os.Args[1] {
	case "migrate":
		must(must(rivermigrate.New(driver, nil)).Migrate(ctx, rivermigrate.DirectionUp, nil))
	case "insert":
		must(must(river.NewClient(driver, config)).Insert(ctx, order{}, nil))
	case "work":
		config.Queues = map[string]river.QueueConfig{"default": {MaxWorkers: 1}}
		config.RescueStuckJobsAfter, config.JobTimeout = 2*time.Second, time.Second
		if err := must(river.NewClient(driver, config)).Start(ctx); err != nil {
			panic(err)
		}
		select {}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
