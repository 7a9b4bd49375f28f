package jetstream

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"
	broker "github.com/nats-io/nats.go/jetstream"
)

// Lead makes a node the leader of both streams and the consumer, and waits until the cluster confirms it.
func (c *Connection) Lead(ctx context.Context, node string) error {
	client, err := c.open()
	if err != nil {
		return err
	}
	for {
		moved, err := c.move(ctx, client, node)
		if err != nil || !moved {
			return err
		}
		if err := rest(ctx); err != nil {
			return fmt.Errorf("make %s the leader: %w", node, err)
		}
	}
}

// move asks every other leader to step down in favour of node, and reports whether there was one. It ignores refusals:
// a lagging node can't be elected yet, so Lead retries.
func (c *Connection) move(
	ctx context.Context, client broker.JetStream, node string,
) (moved bool, err error) {
	var groups []struct{ of, leader string }
	for _, name := range []string{stream, deadStream} {
		info, err := askStream(ctx, client, name, "")
		if err != nil {
			return false, err
		}
		groups = append(groups, struct{ of, leader string }{
			"STREAM.LEADER.STEPDOWN." + name, leaderOf(info.Cluster)})
	}
	consumer, err := askConsumer(ctx, client)
	if err != nil {
		return false, err
	}
	groups = append(groups, struct{ of, leader string }{
		"CONSUMER.LEADER.STEPDOWN." + stream + "." + consumerName, leaderOf(consumer.Cluster)})
	for _, one := range groups {
		if one.leader == "" {
			return false, errors.New("the broker is alone: there is nothing to lead")
		}
		if one.leader == node {
			continue
		}
		moved = true
		asking, enough := context.WithTimeout(ctx, answerLimit)
		_, err := c.nats.RequestWithContext(asking, broker.DefaultAPIPrefix+one.of,
			[]byte(fmt.Sprintf(`{"placement": {"preferred": %q}}`, node)))
		enough()
		if err != nil && !passes(err) {
			return false, fmt.Errorf("ask %s to step down for %s: %w", one.leader, node, err)
		}
	}
	return moved, nil
}

// answerLimit is the timeout of one request. A cluster without a leader doesn't reply.
const answerLimit = 2 * time.Second

// patiently retries ask while the cluster has no leader or is still discovering its nodes.
func patiently(ctx context.Context, ask func(context.Context) error) error {
	for {
		asking, enough := context.WithTimeout(ctx, answerLimit)
		err := ask(asking)
		enough()
		if err == nil || !passes(err) {
			return err
		}
		if rest(ctx) != nil {
			return fmt.Errorf("%w: %w", errStopped, err)
		}
	}
}

// errLeaderless means that a reply named no leader, as happens just after one stepped down.
var errLeaderless = errors.New("the cluster has no leader for it")

// led checks that a group has a leader. A standalone broker needs none.
func led(group *broker.ClusterInfo) error {
	if !alone(group) && group.Leader == "" {
		return errLeaderless
	}
	return nil
}

// errUnknown means that the cluster can't find a stream or consumer that was set up.
var errUnknown = errors.New("the cluster does not know it yet")

// orUnknownYet makes a cluster's "not found" retryable. A restarted node gives that reply if it is elected before it
// has caught up.
func orUnknownYet(client broker.JetStream, err error) error {
	isUnknown := errors.Is(err, broker.ErrStreamNotFound) || errors.Is(err, broker.ErrConsumerNotFound)
	if isUnknown && client.Conn().ConnectedClusterName() != "" {
		return fmt.Errorf("%w: %w", errUnknown, err)
	}
	return err
}

// noPeers is the broker's error code for too few reachable nodes.
const noPeers = 10005

// passes reports whether an error is temporary, as during an election.
func passes(err error) bool {
	if refused, ok := errors.AsType[*broker.APIError](err); ok {
		return refused.Code == http.StatusServiceUnavailable || refused.ErrorCode == noPeers
	}
	return errors.Is(err, errLeaderless) || errors.Is(err, errUnknown) ||
		errors.Is(err, context.DeadlineExceeded) ||
		errors.Is(err, nats.ErrTimeout) || errors.Is(err, nats.ErrNoResponders)
}
