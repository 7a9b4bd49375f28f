package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Source is the receiving end of a transport.
type Source interface {
	// Take reserves a delivery until it is ended or released. It returns nil if none is due.
	Take(ctx context.Context) (Delivery, error)
}

// Delivery is one physical delivery of a message. Exactly one of Ack, PutOff and Bury ends it.
type Delivery interface {
	// ID names this physical delivery.
	ID() string
	Message() Message
	// Failures returns the number of failed attempts.
	Failures() int
	// Ack marks the delivery as done.
	Ack(ctx context.Context) error
	// PutOff counts a failure and schedules a retry after the delay.
	PutOff(ctx context.Context, delay time.Duration, reason error) error
	// Bury turns the delivery into a dead letter.
	Bury(ctx context.Context, why Reason, detail error) error
	// Release gives the delivery back, unless it has ended.
	Release(ctx context.Context)
}

// Consumer moves deliveries from a transport into an inbox. It is not safe for concurrent use, but several consumers
// can run in parallel.
type Consumer struct {
	source   Source
	inbox    *Inbox
	settings Settings
}

// NewConsumer returns a consumer, or ErrSettings.
func NewConsumer(source Source, inbox *Inbox, settings Settings) (*Consumer, error) {
	if err := settings.validate(); err != nil {
		return nil, err
	}
	return &Consumer{source: source, inbox: inbox, settings: settings}, nil
}

// ConsumeOnce takes a delivery, commits its booking, and only then acknowledges it. It returns NOTHING, BOOKED or
// DUPLICATE without an error, and CONFLICT (ErrConflict), BURIED or PUT_OFF with one. After an error without a result,
// the message may be redelivered.
func (c *Consumer) ConsumeOnce(ctx context.Context) (Result, error) {
	taking, cancel := context.WithTimeout(ctx, c.settings.Timeout)
	defer cancel()
	delivery, err := c.source.Take(taking)
	if err != nil {
		return "", err
	}
	if delivery == nil {
		c.settings.say("RESULT %s", Nothing)
		return Nothing, nil
	}
	return c.Handle(ctx, delivery)
}

// Handle is ConsumeOnce for a delivery that was taken already.
func (c *Consumer) Handle(ctx context.Context, delivery Delivery) (Result, error) {
	defer delivery.Release(ctx)
	c.settings.say("TAKEN delivery=%s msg=%s failures=%d",
		delivery.ID(), delivery.Message().ID, delivery.Failures())
	result, err := c.receive(ctx, delivery.Message())
	if err != nil {
		return c.fail(ctx, delivery, err)
	}
	c.settings.say("RECEIVED msg=%s %s", delivery.Message().ID, result)
	return c.end(ctx, result, nil, delivery.Ack)
}

func (c *Consumer) receive(ctx context.Context, message Message) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, c.settings.Timeout)
	defer cancel()
	return c.inbox.Receive(ctx, message)
}

// fail postpones or buries a failed delivery. If a retry can't help, it buries the delivery at once.
func (c *Consumer) fail(ctx context.Context, delivery Delivery, reason error) (Result, error) {
	failures := delivery.Failures() + 1
	bury := func(why Reason) func(context.Context) error {
		return func(ctx context.Context) error { return delivery.Bury(ctx, why, reason) }
	}
	switch {
	case errors.Is(reason, ErrConflict):
		return c.end(ctx, Conflict, reason, bury(ReasonConflict))
	case errors.Is(reason, ErrUnreadable):
		return c.end(ctx, Buried, reason, bury(ReasonUnreadable))
	case failures >= c.settings.MaxFailures:
		return c.end(ctx, Buried, reason, bury(ReasonFailures))
	}
	return c.end(ctx, PutOff, reason, func(ctx context.Context) error {
		return delivery.PutOff(ctx, c.settings.delay(failures), reason)
	})
}

// end ends the delivery with a fresh timeout, because the previous step may have timed out.
func (c *Consumer) end(
	ctx context.Context, result Result, reason error, ending func(context.Context) error,
) (Result, error) {
	ctx, cancel := context.WithTimeout(ctx, c.settings.Timeout)
	defer cancel()
	err := ending(ctx)
	switch {
	case err != nil && reason != nil:
		return "", fmt.Errorf("%w; after: %w", err, reason)
	case err != nil:
		return "", err
	}
	c.settings.say("RESULT %s", result)
	return result, reason
}
