package jetstream

import (
	"context"
	"fmt"
	"time"

	broker "github.com/nats-io/nats.go/jetstream"
)

// Settings configure the broker.
type Settings struct {
	Window  time.Duration // within which a repeated message id is dropped; 100 ms at least
	AckWait time.Duration // after which an unacknowledged message is redelivered
	// Replicas is the number of nodes that store the data; 0 means 1.
	Replicas int
}

// Setup creates or updates the streams and the consumer, and waits until each has a leader.
func (c *Connection) Setup(ctx context.Context, settings Settings) error {
	client, err := c.open()
	if err != nil {
		return err
	}
	for _, config := range []broker.StreamConfig{
		{Name: stream, Subjects: []string{subject, probeSubject}},
		{Name: deadStream, Subjects: []string{deadSubject}},
	} {
		config.Storage, config.Duplicates = broker.FileStorage, settings.Window
		config.Replicas = max(settings.Replicas, 1)
		err := patiently(ctx, func(ctx context.Context) error {
			_, err := client.CreateOrUpdateStream(ctx, config)
			return err
		})
		if err != nil {
			return fmt.Errorf("set up stream %s: %w", config.Name, err)
		}
	}
	err = patiently(ctx, func(ctx context.Context) error {
		_, err := client.CreateOrUpdateConsumer(ctx, stream, broker.ConsumerConfig{
			Durable: consumerName, FilterSubject: subject, AckPolicy: broker.AckExplicitPolicy,
			AckWait: settings.AckWait, MaxDeliver: -1,
		})
		return err
	})
	if err != nil {
		return fmt.Errorf("set up consumer %s: %w", consumerName, err)
	}
	_, err = c.Status(ctx)
	return err
}
