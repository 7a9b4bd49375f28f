// Command sidecar puts a job into a beanstalkd queue, or writes the queued jobs into a file.
package main

import (
	"fmt"
	"log"
	"net/textproto"
	"os"
	"strings"
)

func main() {
	if os.Args[1] == "read" {
		check(os.WriteFile(os.Args[2], queuedJobs(), 0o644))
		return
	}
	// The bug: the server can't know that the second attempt is a repeat.
	if err := publish("receipt 7"); err != nil {
		check(publish("receipt 7"))
	}
}

func publish(job string) error {
	conn := connect()
	defer conn.Close()
	check(conn.PrintfLine("put 0 0 60 %d\r\n%s", len(job), job))
	reply, err := conn.ReadLine()
	if err == nil && !strings.HasPrefix(reply, "INSERTED") {
		return fmt.Errorf("the queue answers %s", reply)
	}
	return err
}

func queuedJobs() (jobs []byte) {
	conn := connect()
	defer conn.Close()
	for id := 1; ; id++ {
		check(conn.PrintfLine("peek %d", id))
		reply, err := conn.ReadLine()
		check(err)
		if !strings.HasPrefix(reply, "FOUND") {
			return jobs
		}
		job, err := conn.ReadLine()
		check(err)
		jobs = fmt.Appendln(jobs, job)
	}
}

func connect() *textproto.Conn {
	conn, err := textproto.Dial("tcp", "queue.internal:11300")
	check(err)
	return conn
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
