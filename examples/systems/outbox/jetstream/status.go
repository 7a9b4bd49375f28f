package jetstream

import (
	"context"
	"fmt"

	broker "github.com/nats-io/nats.go/jetstream"

	"lostreply/examples/systems/outbox"
)

// Status returns the broker's counts and leaders. It waits for any election to end.
func (c *Connection) Status(ctx context.Context) (outbox.BrokerStatus, error) {
	client, err := c.open()
	if err != nil {
		return outbox.BrokerStatus{}, err
	}
	kept, err := askStream(ctx, client, stream, subject)
	if err != nil {
		return outbox.BrokerStatus{}, err
	}
	dead, err := askStream(ctx, client, deadStream, deadSubject)
	if err != nil {
		return outbox.BrokerStatus{}, err
	}
	consumer, err := askConsumer(ctx, client)
	if err != nil {
		return outbox.BrokerStatus{}, err
	}
	return outbox.BrokerStatus{
		Messages: kept.State.Subjects[subject], Dead: dead.State.Subjects[deadSubject],
		Pending: consumer.NumPending, AckPending: consumer.NumAckPending,
		StreamLeader: leaderOf(kept.Cluster), ConsumerLeader: leaderOf(consumer.Cluster),
	}, nil
}

// askStream gets a stream's info from its leader, including the message count of one subject.
func askStream(
	ctx context.Context, client broker.JetStream, name, subject string,
) (info *broker.StreamInfo, err error) {
	err = patiently(ctx, func(ctx context.Context) error {
		found, err := client.Stream(ctx, name)
		if err != nil {
			return orUnknownYet(client, err)
		}
		if info, err = found.Info(ctx, broker.WithSubjectFilter(subject)); err != nil {
			return orUnknownYet(client, err)
		}
		return led(info.Cluster)
	})
	if err != nil {
		return nil, fmt.Errorf("ask about stream %s: %w", name, err)
	}
	return info, nil
}

// askConsumer gets the consumer's info from its leader.
func askConsumer(
	ctx context.Context, client broker.JetStream,
) (info *broker.ConsumerInfo, err error) {
	err = patiently(ctx, func(ctx context.Context) error {
		found, err := client.Consumer(ctx, stream, consumerName)
		if err != nil {
			return orUnknownYet(client, err)
		}
		if info, err = found.Info(ctx); err != nil {
			return orUnknownYet(client, err)
		}
		return led(info.Cluster)
	})
	if err != nil {
		return nil, fmt.Errorf("ask about consumer %s: %w", consumerName, err)
	}
	return info, nil
}

// leaderOf returns a group's leader, or "" for a standalone broker.
func leaderOf(group *broker.ClusterInfo) string {
	if alone(group) {
		return ""
	}
	return group.Leader
}

// alone reports whether the broker is standalone. Leader doesn't show that: a standalone broker may set it too.
func alone(group *broker.ClusterInfo) bool { return group == nil || group.Name == "" }
