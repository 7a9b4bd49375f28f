// Command sidecar publishes a job to NATS, or writes the queued jobs into a file.
package main

import (
	"log"
	"os"

	"github.com/nats-io/nats.go"
)

func main() {
	conn, err := nats.Connect("nats://queue.internal")
	check(err)
	stream, err := conn.JetStream()
	check(err)
	if os.Args[1] == "read" {
		var jobs []byte
		for number := uint64(1); ; number++ {
			job, err := stream.GetMsg("jobs", number)
			if err != nil {
				check(os.WriteFile(os.Args[2], jobs, 0o644))
				return
			}
			jobs = append(append(jobs, job.Data...), '\n')
		}
	}
	_, err = stream.AddStream(&nats.StreamConfig{Name: "jobs"})
	check(err)
	// The bug: without nats.MsgId, the server can't know that the second attempt is a repeat.
	if _, err = stream.Publish("jobs", []byte("receipt 7")); err != nil {
		_, err = stream.Publish("jobs", []byte("receipt 7"))
	}
	check(err)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
