// Command queue uses neoq as its README does: queue migrate | enqueue ORDER | work.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/acaloiaro/neoq"
	"github.com/acaloiaro/neoq/backends/postgres"
	"github.com/acaloiaro/neoq/handler"
	"github.com/acaloiaro/neoq/jobs"
)

func main() {
	ctx := context.Background()
	nq, err := neoq.New(ctx, neoq.WithBackend(postgres.Backend), neoq.WithJobCheckInterval(5*time.Second),
		postgres.WithConnectionString(os.Getenv("DATABASE_URL"))) // also migrates
	if err != nil {
		log.Fatal(err)
	}
	switch os.Args[1] {
	case "enqueue":
		retries := 3
		_, err := nq.Enqueue(ctx, &jobs.Job{Queue: "orders", Payload: map[string]any{"order": os.Args[2]}, MaxRetries: &retries})
		if err != nil && !errors.Is(err, postgres.ErrDuplicateJob) {
			log.Fatal(err)
		}
	case "work":
		stop, cancel := signal.NotifyContext(ctx, syscall.SIGTERM)
		defer cancel()
		if err := nq.Start(ctx, handler.New("orders", ship, handler.Concurrency(1))); err != nil {
			log.Fatal(err)
		}
		<-stop.Done()
		nq.Shutdown(ctx)
	}
}

func ship(ctx context.Context) error {
	job, err := jobs.FromContext(ctx)
	if err != nil {
		return err
	}
	client := http.Client{Timeout: 10 * time.Second}
	reply, err := client.Post(fmt.Sprint("https://api.warehouse.example/shipments/", job.Payload["order"]), "", nil)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode >= 300 {
		return errors.New(reply.Status)
	}
	return nil
}
