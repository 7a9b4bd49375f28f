package step

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Evict is the step that deletes keys of Redis, as an eviction or a restart without persistence does.
type Evict struct {
	At   yaml.Position  `key:"-"`
	Keys scenario.Names `key:"keys" doc:"The keys, in which * stands for any text. Default: all."`
}

// ErrNoKeys is wrapped by the error of an `evict` step that has found nothing to delete.
var ErrNoKeys = errors.New("no such key exists at that moment")

// Traits returns the step's properties.
func (*Evict) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Evict) Doc() string {
	return "Delete keys of Redis, as an eviction or a restart without persistence does."
}

// StoryText says which keys are lost.
func (s *Evict) StoryText() string {
	if len(s.Keys) == 0 {
		return "Redis loses all its keys"
	}
	return "Redis loses the keys " + strings.Join(s.Keys.Values(), ", ")
}

// Plan checks that the system has Redis.
func (s *Evict) Plan(p *scenario.Plan) {
	if p.System.Servers[scenario.RedisName] == nil {
		p.Problemf(s.At, "evict needs Redis, but the system has none: add redis: {} to it")
	}
}

// Do deletes the keys. The scenario is inconclusive if there are none.
func (s *Evict) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	patterns := s.Keys.Or(yaml.Text{Value: "*"}).Values()
	evicted, err := fx.Stores.Get(yaml.Text{Value: scenario.RedisName}).(store.Cache).Evict(ctx, patterns)
	followsFault := fx.Supervisor.HasBegun() && !fx.Time.IsInterrupted() // which may have kept the keys from being written
	if err == nil && !evicted && !followsFault {
		err = fmt.Errorf("%w: %w", fixture.Inconclusive{Reason: "Redis has lost nothing"}, ErrNoKeys)
	}
	return nil, err
}
