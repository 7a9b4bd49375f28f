// Command shop implements all generated test programs. The file variant.json selects one: see package generated.
//
//	shop migrate      runs schema.sql
//	shop serve        serves HTTP requests
//	shop work         runs the background workers
//	shop run          does both
//	shop monitor      polls the orders
//	shop job NAME N   sends a job's requests, as the client
//
// Each architecture (design) has its own file. payment.go contains the shared code, and habits.go, bulk.go and
// surroundings.go add harmless extra behavior. With no bug enabled, the program must be correct under every fault.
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

// design contains the entry points of one application architecture, such as "outbox". Either function may be nil.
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
	// running is cancelled by SIGTERM. The program then waits for the work in progress, which unfinished tracks.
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
		return errors.New("usage: shop migrate|serve|work|run|monitor, or shop job NAME N")
	}
	if err := openDatabase(); err != nil {
		return err
	}
	if arguments[0] == "migrate" {
		return migrate()
	}
	return start(arguments[0])
}

// start runs a subcommand. A server or worker returns after SIGTERM, once its work in progress has finished.
func start(command string) error {
	d, exists := designs()[variant.Design]
	if !exists {
		return fmt.Errorf("variant.json: unknown design %q", variant.Design)
	}
	if err := migrateAtStart(); err != nil {
		return err
	}
	var stop context.CancelFunc
	running, stop = signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	defer unfinished.Wait()
	if command == "monitor" {
		every(2*time.Second, monitor)
		<-running.Done()
		return nil
	}
	if command != "serve" {
		startHabits()
		if d.work != nil {
			d.work()
		}
	}
	if command == "work" {
		log.Print("working")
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
			case <-time.After(stretched(pause)):
			}
		}
	})
}

// untilDone retries do until it succeeds. The retry state is only in memory and a crash loses it, so only deliberately
// buggy code paths use it.
func untilDone(do func() error) {
	for err := do(); err != nil; err = do() {
		logError(err)
		time.Sleep(20 * time.Second)
	}
}

// logError logs err, if any. Use it for work that is retried later or is best effort.
func logError(err error) {
	if err != nil {
		log.Print(err)
	}
}
