package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"lostreply/dispatcher"
	"lostreply/examples/systems/program"
)

const (
	defaultLease      = time.Minute
	defaultTimeout    = 10 * time.Second
	defaultRetryDelay = 5 * time.Second
)

func work(ctx context.Context, arguments []string) error {
	set := program.Flags("dispatcher work")
	settings := dispatcher.Settings{Output: os.Stdout}
	var pace program.Pace
	set.StringVar(&settings.Name, "name", workerName(), "the worker's name, in tables and output")
	set.DurationVar(&settings.Lease, "lease", defaultLease,
		"how long a claimed task is this worker's")
	set.DurationVar(&settings.Timeout, "timeout", defaultTimeout, "of one HTTP call")
	set.DurationVar(&settings.RetryDelay, "retry-delay", defaultRetryDelay, "before the next attempt")
	set.BoolVar(&settings.AllowOverlap, "allow-overlap", false,
		"accept a lease that does not outlast the timeout: a live worker may then be overtaken")
	pace.Flags(set, "one claim, call and finish", "no task")
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	if err := pace.Validate(); err != nil {
		return fmt.Errorf("%w: work: %w", program.ErrUsage, err)
	}
	contracts, err := readContracts()
	if err != nil {
		return err
	}
	session, err := program.SessionOf("DATABASE_URL")
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	worker, err := dispatcher.New(session, contracts, settings)
	if err != nil {
		return err
	}
	return pace.Loop(ctx, func(ctx context.Context) (bool, error) {
		result, err := worker.RunOnce(ctx)
		return err == nil && result != dispatcher.Nothing, err
	}, complain)
}

func workerName() string {
	if name := os.Getenv("WORKER_NAME"); name != "" {
		return name
	}
	host, err := os.Hostname()
	if err != nil {
		host = "worker"
	}
	return fmt.Sprintf("%s-%d", host, os.Getpid())
}

// readContracts returns the contracts in CHANNELS, plus each built-in one that has a URL.
func readContracts() (contracts []dispatcher.Contract, err error) {
	if text := os.Getenv("CHANNELS"); text != "" {
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&contracts); err != nil {
			return nil, fmt.Errorf("%w: CHANNELS: %w", program.ErrUsage, err)
		}
	}
	if url := os.Getenv("PUSH_URL"); url != "" {
		contracts = append(contracts, dispatcher.Push(url))
	}
	if url := os.Getenv("SMS_URL"); url != "" {
		contracts = append(contracts, dispatcher.SMS(url))
	}
	if len(contracts) == 0 {
		return nil, fmt.Errorf("%w: work: no channel has a URL; set PUSH_URL, SMS_URL or CHANNELS",
			program.ErrUsage)
	}
	return contracts, nil
}
