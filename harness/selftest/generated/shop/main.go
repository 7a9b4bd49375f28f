// Command shop is each of the generated programs. The file variant.json says which: see package generated.
//
//	shop migrate      runs schema.sql
//	shop serve        answers requests
//	shop work         does the work in the background
//	shop run          does both
//	shop job NAME N   is the client of a job
//
// Each design has a file. payment.go has what they share, and habits.go and bulk.go have what does no harm.
// Without the branches that ask for a bug, the program must be correct after each fault.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"sync"
	"syscall"
	"time"
)

// design is the code of one design. Either part may be nil.
type design struct {
	route func() // adds its routes
	work  func() // starts its loops
}

func designs() map[string]design {
	return map[string]design{
		"worker":     {routeWorker, startWorker},
		"request":    {routeRequest, startSweep},
		"checkout":   {routeCheckout, nil},
		"outbox":     {routeOutbox, startOutbox},
		"pay-cancel": {routePayCancel, startSweep},
	}
}

var (
	// running ends with SIGTERM. The program then finishes what it has begun, which is in unfinished.
	running    context.Context
	unfinished sync.WaitGroup
)

func main() {
	// Each thread and each wake costs time on the virtual clock, and Go would collect garbage after each jump.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(256 << 20)
	log.SetFlags(0)
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(arguments []string) error {
	if err := readVariant(); err != nil {
		return err
	}
	if len(arguments) == 3 && arguments[0] == "job" {
		return runJob(arguments[1], arguments[2])
	}
	if len(arguments) != 1 {
		return errors.New("usage: shop migrate|serve|work|run, or shop job NAME N")
	}
	if err := openDatabase(); err != nil {
		return err
	}
	if arguments[0] == "migrate" {
		return migrate()
	}
	return start(arguments[0])
}

// start returns after SIGTERM, when all work that was under way is done.
func start(command string) error {
	d, exists := designs()[variant.Design]
	if !exists {
		return fmt.Errorf("variant.json: unknown design %q", variant.Design)
	}
	var stop context.CancelFunc
	running, stop = signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	defer unfinished.Wait()
	if command != "serve" {
		startHabits()
		if d.work != nil {
			d.work()
		}
	}
	if command == "work" {
		<-running.Done()
		return nil
	}
	d.route()
	err := serve()
	stop()
	return err
}

// every calls a function at once, and again after each pause.
func every(pause time.Duration, do func() error) {
	unfinished.Go(func() {
		for running.Err() == nil {
			logError(do())
			select {
			case <-running.Done():
			case <-time.After(pause):
			}
		}
	})
}

// untilDone repeats a function until it succeeds. A crash loses that work, so only bugs use it.
func untilDone(do func() error) {
	for err := do(); err != nil; err = do() {
		logError(err)
		time.Sleep(20 * time.Second)
	}
}

// logError is for work that is repeated anyway, or that may be lost.
func logError(err error) {
	if err != nil {
		log.Print(err)
	}
}
