package jetstream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	broker "github.com/nats-io/nats.go/jetstream"
)

// Names shared by all clients of the broker.
const (
	stream       = "OUTBOX"
	deadStream   = "OUTBOX_DEAD"
	consumerName = "receiver"
	subject      = "outbox.message"
	probeSubject = "outbox.probe"
	deadSubject  = "outbox.dead"
)

// Connection connects to the broker on first use, and on the next use after a disconnect. It never reconnects in the
// background, so a request in flight fails and the caller must retry. It is not safe for concurrent use.
type Connection struct {
	url  string
	nats *nats.Conn
}

// NewConnection returns a Connection without connecting. url may be a comma-separated list, which is tried in order.
func NewConnection(url string) *Connection { return &Connection{url: url} }

// open returns a JetStream client, connecting if needed.
func (c *Connection) open() (broker.JetStream, error) {
	if c.nats == nil || !c.nats.IsConnected() {
		c.Close()
		connection, err := nats.Connect(c.url, nats.NoReconnect(), nats.DontRandomize())
		if err != nil {
			return nil, fmt.Errorf("connect to the broker: %w", err)
		}
		c.nats = connection
	}
	return broker.New(c.nats)
}

// Close closes the connection, if there is one.
func (c *Connection) Close() {
	if c.nats != nil {
		c.nats.Close()
	}
}

// errStopped means that a wait for the broker timed out or was cancelled.
var errStopped = errors.New("the broker did not come to it in time")

// OutlastWindow waits until the broker has forgotten all earlier message ids. It resends a probe until the broker no
// longer reports a duplicate.
func (c *Connection) OutlastWindow(ctx context.Context) error {
	client, err := c.open()
	if err != nil {
		return err
	}
	id := nats.NewInbox()
	for forgotten := -1; forgotten < 1; {
		ack, err := client.Publish(ctx, probeSubject, nil, broker.WithMsgID(id))
		if err != nil {
			return fmt.Errorf("%w: send a probe: %w", errStopped, err)
		}
		if !ack.Duplicate {
			forgotten++
			continue
		}
		if err := rest(ctx); err != nil {
			return err
		}
	}
	return nil
}

const betweenProbes = 5 * time.Millisecond

func rest(ctx context.Context) error {
	timer := time.NewTimer(betweenProbes)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", errStopped, ctx.Err())
	case <-timer.C:
		return nil
	}
}
