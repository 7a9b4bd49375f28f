package step

import (
	"context"
	"errors"
	"fmt"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Broker is the step that injects rare but legal broker behaviour: a redelivery, a reordering or a rebalance.
type Broker struct {
	At     yaml.Position `key:"-"`
	Name   yaml.Text     `key:"name" doc:"The broker. Default: the only one."`
	Action string        `key:"do,required" enum:"redeliver,reorder,rebalance" doc:"redeliver: the last acknowledged messages are delivered again; reorder: the waiting messages of each queue are reversed; rebalance: the consumers of Kafka lose their partitions, and notice that at their next heartbeat."`

	target scenario.Store
}

// The values of Broker.Action.
const (
	Redeliver = "redeliver"
	Reorder   = "reorder"
	Rebalance = "rebalance"
)

// ErrNoSuchMessages is wrapped by the error of a `broker` step that found nothing to act on.
var ErrNoSuchMessages = errors.New("it has no such messages, or their queue rules that out")

// Traits returns the step's properties.
func (*Broker) Traits() scenario.Traits { return scenario.NeedsProgress }

// Doc returns the step's description for the language reference.
func (*Broker) Doc() string {
	return "Make a broker redeliver an acknowledged message, reorder messages, or rebalance."
}

// StoryText says what the broker does.
func (s *Broker) StoryText() string {
	return s.target.Kind.Noun + map[string]string{
		Redeliver: " delivers the message again", Reorder: " changes the order of the messages", Rebalance: " takes the partitions away, in a rebalance",
	}[s.Action]
}

// Plan finds the broker.
func (s *Broker) Plan(p *scenario.Plan) {
	s.target = p.Broker(s.At, s.Name)
	if kind := s.target.Kind; kind != nil && s.Action == Rebalance && !kind.Rebalances {
		p.Problemf(s.At, "%s has no partitions, so it can't rebalance", kind.Name)
	}
}

// Do performs the action at the broker.
func (s *Broker) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	broker := fx.Stores.Get(yaml.Text{Value: s.target.Name}).(store.Broker)
	change := broker.Redeliver
	switch s.Action {
	case Reorder:
		change = broker.Reorder
	case Rebalance:
		change = broker.(store.Rebalancer).Rebalance
	}
	changed, err := change(ctx)
	if err == nil && !changed {
		impossible := fixture.Inconclusive{Reason: s.target.Name + " can't " + s.Action}
		err = fmt.Errorf("%w, as %w", impossible, ErrNoSuchMessages)
	}
	return nil, err
}
