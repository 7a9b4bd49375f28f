// Command queue adds a task (`queue add`), or processes tasks (`queue work`).
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/hibiken/asynq"
)

func main() {
	redis := asynq.RedisClientOpt{Addr: "redis.internal:6379"}
	if os.Args[1] == "add" {
		task, err := asynq.NewClient(redis).Enqueue(asynq.NewTask("charge", []byte(`{"order": 7}`)))
		if err != nil {
			log.Fatal("told: ", err)
		}
		fmt.Println("added task", task.Type)
		return
	}
	tasks := asynq.NewServeMux()
	tasks.HandleFunc("charge", charge)
	if err := asynq.NewServer(redis, asynq.Config{Concurrency: 1}).Run(tasks); err != nil {
		log.Fatal(err)
	}
}

func charge(_ context.Context, task *asynq.Task) error {
	answer, err := http.Post("http://api.pay.example/charges", "application/json", bytes.NewReader(task.Payload()))
	if err != nil {
		return err
	}
	return answer.Body.Close()
}
