package step

import (
	"context"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Database crashes or restarts the server of a database, or lets its standby take over. The other databases stay
// up.
type Database struct {
	At     yaml.Position `key:"-"`
	Name   yaml.Text     `key:"name" doc:"The database, redis, or a broker. Default: the only one."`
	Action string        `key:"do,required" enum:"crash,restart,detach,promote" doc:"crash: kill the server; restart: start it again; promote: crash it, and let its standby take over; detach: the standby gets no new commits, so promote loses them."`

	noun         string // how a story calls the server
	losesCommits bool
}

// Traits returns the step's properties.
func (*Database) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Database) Doc() string {
	return "Crash or restart the server of a database, or fail over to its standby."
}

// StoryText says what happens to the server.
func (s *Database) StoryText() string {
	if s.losesCommits {
		return s.noun + "'s standby takes over, and lacks the last commits"
	}
	return s.noun + map[string]string{
		"crash":   " crashes",
		"restart": " starts again",
		"promote": "'s standby takes over",
		"detach":  "'s standby gets nothing more",
	}[s.Action]
}

// standbys records which standbys earlier steps have detached or promoted. Each database has one standby.
type standbys struct {
	detached map[string]*Database // not promoted yet
	promoted map[string]bool
}

// Plan checks that the standby is still there, and that a later step promotes a detached one.
func (s *Database) Plan(p *scenario.Plan) {
	target, found := p.Store(s.At, s.Name)
	if !found {
		return
	}
	p.NeedsServer(s.At, s.Name)
	name := target.Name
	s.noun = target.Kind.Noun
	p.MarkCrashed(name, s.Action == "promote")
	earlier := scenario.State[standbys](p)
	if earlier.detached == nil {
		earlier.detached, earlier.promoted = map[string]*Database{}, map[string]bool{}
	}
	switch {
	case s.Action != "detach" && s.Action != "promote":
	case !target.Kind.Standby:
		p.Problemf(s.At, "%s: %s has no standby here", s.Action, target.Kind.Name)
	case earlier.promoted[name]:
		p.Problemf(s.At, "%s: the standby of database %s has already taken over, and there is "+
			"no other", s.Action, name)
	case s.Action == "promote":
		earlier.promoted[name], s.losesCommits = true, earlier.detached[name] != nil
		delete(earlier.detached, name)
	case earlier.detached[name] != nil:
		p.Problemf(s.At, "detach: the standby of database %s is already detached", name)
	default:
		earlier.detached[name] = s
		p.AtEnd(func() {
			if earlier.detached[name] == s {
				p.Problemf(s.At, "detach: no later step promotes the standby of database %s, so "+
					"this step has no effect: add `database: {name: %s, do: promote}`", name, name)
			}
		})
	}
}

// Do crashes, restarts or replaces the server.
func (s *Database) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	target := fx.Stores.Get(s.Name)
	switch s.Action {
	case "crash":
		return nil, fx.Stores.TakeDown(ctx, s.Name, false, target.Crash)
	case "restart":
		return nil, fx.Stores.TakeDown(ctx, s.Name, true, target.Restart)
	case "detach":
		return nil, target.(store.Standby).Detach(ctx)
	default:
		return nil, fx.Stores.TakeDown(ctx, s.Name, true, target.(store.Standby).Promote)
	}
}
