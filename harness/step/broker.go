package step

import (
	"context"

	"lostreply/harness/fixture"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
)

// Broker makes a broker do what it may do at any time, though it seldom does.
type Broker struct {
	At     yaml.Position `key:"-"`
	Name   yaml.Text     `key:"name" doc:"The broker. Default: the only one."`
	Action string        `key:"do,required" enum:"redeliver,reorder" doc:"redeliver: the messages of the last acknowledgement come again; reorder: those that wait in each queue are reversed."`

	target scenario.Store
}

// The values of Broker.Action.
const (
	Redeliver = "redeliver"
	Reorder   = "reorder"
)

// NoSuchMessages is in the reason why the step is inconclusive.
const NoSuchMessages = "as it has no such messages, or their queue rules that out"

// Doc is the step's line in the reference.
func (*Broker) Doc() string {
	return "Let a broker deliver an acknowledged message again, or change the order of messages."
}

// StoryText says what the broker does.
func (s *Broker) StoryText() string {
	if s.Action == Redeliver {
		return s.target.Kind.Noun + " delivers the message again"
	}
	return s.target.Kind.Noun + " changes the order of the messages"
}

// Plan finds the broker.
func (s *Broker) Plan(p *scenario.Plan) { s.target = p.Broker(s.At, s.Name) }

// Do changes the queues.
func (s *Broker) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	change := store.Broker.Redeliver
	if s.Action == Reorder {
		change = store.Broker.Reorder
	}
	changed, err := change(fx.Stores.Get(yaml.Text{Value: s.target.Name}).(store.Broker), ctx)
	if err == nil && !changed {
		err = fixture.Inconclusive{Reason: s.target.Name + " can't " + s.Action + ", " + NoSuchMessages}
	}
	return nil, err
}
