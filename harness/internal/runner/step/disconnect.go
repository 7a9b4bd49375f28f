package step

import (
	"context"
	"errors"
	"fmt"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Disconnect is the step that closes the idle connections to a store, as its restart, a failover or a firewall does.
type Disconnect struct {
	At yaml.Position
	// From names the store. It may be empty if there is only one.
	From yaml.Text

	store scenario.Store
}

// ErrNoConnections is wrapped by the error of a `disconnect` step that has found nothing to close.
var ErrNoConnections = errors.New("no worker has an idle connection")

// Traits returns the step's properties.
func (*Disconnect) Traits() scenario.Traits { return 0 }

// StoryText says whose connections close.
func (s *Disconnect) StoryText() string {
	return "the idle connections to " + s.store.Kind.Noun + " are closed"
}

// Plan checks that the store has connections.
func (s *Disconnect) Plan(p *scenario.Plan) {
	var found bool
	if s.store, found = p.Store(s.At, s.From); found {
		p.NeedsServer(s.At, s.From)
	}
}

// Do closes the connections. The scenario is inconclusive if there are none.
func (s *Disconnect) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if fx.CloseIdleConnections(s.store.Name) == 0 {
		return nil, fmt.Errorf("%w: %w", fixture.Inconclusive{Reason: "nothing was closed at " + s.store.Name}, ErrNoConnections)
	}
	return nil, nil
}
