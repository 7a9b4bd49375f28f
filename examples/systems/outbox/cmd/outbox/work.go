package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"lostreply/examples/systems/outbox"
	"lostreply/examples/systems/program"
)

const defaultTimeout = 30 * time.Second

func settingsFlags(set *flag.FlagSet) *outbox.Settings {
	settings := &outbox.Settings{Output: os.Stdout, MaxDelay: 10 * time.Minute}
	set.DurationVar(&settings.Timeout, "timeout", defaultTimeout,
		"bounds the work on one message at each database")
	set.DurationVar(&settings.RetryDelay, "retry-delay", time.Second,
		"wait after a first failure; each further one doubles it")
	set.IntVar(&settings.MaxFailures, "max-failures", 5,
		"with how many failures a delivery becomes a dead letter")
	return settings
}

// step handles one message.
type step func(context.Context) (outbox.Result, error)

func publish(ctx context.Context, arguments []string) error {
	return work(ctx, "publish", "SENDER_URL", arguments,
		func(session *program.Session, to *outbox.Queue, settings outbox.Settings) (step, error) {
			publisher, err := outbox.NewPublisher(outbox.NewSender(session), to, settings)
			return publisher.PublishOnce, err
		})
}

func consume(ctx context.Context, arguments []string) error {
	return work(ctx, "consume", "RECEIVER_URL", arguments,
		func(session *program.Session, from *outbox.Queue, settings outbox.Settings) (step, error) {
			consumer, err := outbox.NewConsumer(from, outbox.NewInbox(session), settings)
			return consumer.ConsumeOnce, err
		})
}

// work runs a publisher or a consumer.
func work(
	ctx context.Context, role, database string, arguments []string,
	begin func(*program.Session, *outbox.Queue, outbox.Settings) (step, error),
) error {
	set := program.Flags("outbox " + role)
	settings := settingsFlags(set)
	var pace program.Pace
	pace.Flags(set, "one message", "none")
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	if err := pace.Validate(); err != nil {
		return fmt.Errorf("%w: %w", program.ErrUsage, err)
	}
	session, err := program.SessionOf(database)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	queue, err := program.SessionOf("QUEUE_URL")
	if err != nil {
		return err
	}
	defer queue.Close(ctx)
	once, err := begin(session, outbox.NewQueue(queue), *settings)
	if err != nil {
		return err
	}
	return loop(ctx, pace, once)
}

// loop runs steps at the given pace. A drain continues past failed messages, and returns the first conflict, or else
// the last error.
func loop(ctx context.Context, pace program.Pace, once step) error {
	var worst error
	err := pace.Loop(ctx, func(ctx context.Context) (bool, error) {
		result, err := once(ctx)
		worst = graver(worst, err)
		settled := result != "" && result != outbox.Nothing
		return settled, err
	}, complain)
	if pace.Drain {
		return worst
	}
	return err
}

// graver picks the error that decides the exit code. A conflict wins.
func graver(before, now error) error {
	switch {
	case now == nil, errors.Is(before, outbox.ErrConflict):
		return before
	default:
		return now
	}
}

var errTaken = errors.New("another consumer took it")

// conflict simulates a sender that has reused a message id.
func conflict(ctx context.Context, arguments []string) error {
	set := program.Flags("outbox conflict")
	settings := settingsFlags(set)
	messageID := set.String("msg", "", "the message id")
	payload := set.String("payload", "", `the payload, such as {"contract": "R1", "amount": 99}`)
	if err := program.Parse(set, arguments); err != nil {
		return err
	}
	if *messageID == "" || *payload == "" {
		return fmt.Errorf("%w: conflict: --msg and --payload are needed", program.ErrUsage)
	}
	sessions, closeAll, err := openAll("QUEUE_URL", "RECEIVER_URL")
	if err != nil {
		return err
	}
	defer closeAll(ctx)
	queue := outbox.NewQueue(sessions[0])
	consumer, err := outbox.NewConsumer(queue, outbox.NewInbox(sessions[1]), *settings)
	if err != nil {
		return err
	}
	id, err := queue.Send(ctx, outbox.Message{ID: *messageID, Payload: *payload})
	if err != nil {
		return fmt.Errorf("deliver message %s: %w", *messageID, err)
	}
	delivery, err := queue.TakeDelivery(ctx, id)
	if err == nil && delivery == nil {
		err = errTaken
	}
	if err != nil {
		return fmt.Errorf("take delivery %s: %w", id, err)
	}
	_, err = consumer.Handle(ctx, delivery)
	return err
}
