package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"lostreply/examples/systems/outbox"
	"lostreply/examples/systems/outbox/jetstream"
	"lostreply/examples/systems/program"
)

const (
	transportSQL       = "sql"
	transportJetStream = "jetstream"
)

// carrier can both send and receive.
type carrier interface {
	outbox.Transport
	outbox.Source
}

// openCarrier returns the named transport and a function that closes it.
func openCarrier(name string) (carrier, func(context.Context), error) {
	switch name {
	case transportSQL:
		session, err := program.SessionOf("QUEUE_URL")
		if err != nil {
			return nil, nil, err
		}
		return outbox.NewQueue(session), func(ctx context.Context) { _ = session.Close(ctx) }, nil
	case transportJetStream:
		connection, err := openBroker()
		if err != nil {
			return nil, nil, err
		}
		return connection, func(context.Context) { connection.Close() }, nil
	}
	return nil, nil, fmt.Errorf("%w: --transport %s; there are %s and %s",
		program.ErrUsage, name, transportSQL, transportJetStream)
}

// openBroker returns a connection to the brokers in NATS_URLS.
func openBroker() (*jetstream.Connection, error) {
	folder := os.Getenv("NATS_URLS")
	files, err := filepath.Glob(folder + "/[^.]*")
	if folder == "" || err != nil || len(files) == 0 {
		return nil, fmt.Errorf("%w: NATS_URLS is no folder with a broker's URL", program.ErrUsage)
	}
	urls := make([]string, len(files))
	for i, file := range files {
		url, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read where the broker is: %w", err)
		}
		urls[i] = strings.TrimSpace(string(url))
	}
	return jetstream.NewConnection(strings.Join(urls, ",")), nil
}

const (
	defaultTimeout = 30 * time.Second
	defaultWindow  = 2 * time.Minute
	defaultAckWait = time.Minute
)

// setUp makes the broker's streams.
func setUp(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox set-up")
	var times jetstream.Settings
	set.DurationVar(&times.Window, "window", defaultWindow,
		"how long the broker drops repeated message ids")
	set.DurationVar(&times.AckWait, "ack-wait", defaultAckWait,
		"when an unacknowledged message comes again; longer than any consumer's work on one")
	set.IntVar(&times.Replicas, "replicas", 1, "on how many nodes of a cluster everything is kept")
	return atBroker(ctx, set, arguments, func(ctx context.Context, c *jetstream.Connection) error {
		if err := c.Setup(ctx, times); err != nil {
			return err
		}
		_, err := fmt.Printf("SET UP window=%s ack_wait=%s\n", times.Window, times.AckWait)
		return err
	})
}

// outlast waits until the broker's duplicate window is over.
func outlast(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox outlast")
	return atBroker(ctx, set, arguments, func(ctx context.Context, c *jetstream.Connection) error {
		if err := c.OutlastWindow(ctx); err != nil {
			return err
		}
		_, err := fmt.Println("WINDOW OVER")
		return err
	})
}

// status prints the broker's message counts.
func status(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox status")
	record := set.Bool("record", false, "write it to the database of STATUS_URL (schema/observed.sql)")
	return atBroker(ctx, set, arguments, func(ctx context.Context, c *jetstream.Connection) error {
		status, err := c.Status(ctx)
		if err != nil {
			return err
		}
		if *record {
			if err := writeDown(ctx, status); err != nil {
				return err
			}
		}
		_, err = fmt.Printf("BROKER messages=%d pending=%d ack_pending=%d dead=%d\n",
			status.Messages, status.Pending, status.AckPending, status.Dead)
		return err
	})
}

// lead makes one node of a cluster the leader.
func lead(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox lead")
	node := set.String("node", "", "the node")
	return atBroker(ctx, set, arguments, func(ctx context.Context, c *jetstream.Connection) error {
		if err := c.Lead(ctx, *node); err != nil {
			return err
		}
		_, err := fmt.Printf("LEADER %s\n", *node)
		return err
	})
}

func writeDown(ctx context.Context, status outbox.BrokerStatus) error {
	session, err := program.SessionOf("STATUS_URL")
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	return outbox.RecordStatus(ctx, session, status)
}

// atBroker parses a role's flags and does its work, within the default timeout.
func atBroker(
	ctx context.Context, set *flag.FlagSet, arguments []string,
	work func(context.Context, *jetstream.Connection) error,
) error {
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	connection, err := openBroker()
	if err != nil {
		return err
	}
	defer connection.Close()
	ctx, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	return work(ctx, connection)
}
