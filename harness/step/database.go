package step

import (
	"context"

	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Database crashes or restarts the server of a database, or lets its standby take over. No other scenario shares the
// server then.
type Database struct {
	At     yaml.Position `key:"-"`
	Name   yaml.Text     `key:"name" doc:"The database, or redis. Default: the only one."`
	Action string        `key:"do,required" enum:"crash,restart,detach,promote" doc:"crash: kill the server; restart: start it again; promote: crash it, and let its standby take over; detach: the standby gets no new commits, so promote loses them."`
}

// Doc is the step's line in the reference.
func (*Database) Doc() string {
	return "Crash or restart the server of a database, or let its standby take over."
}

// StoryText says what happens to the server.
func (s *Database) StoryText() string {
	server := "the database"
	if s.Name.Value == scenario.RedisName {
		server = "Redis"
	}
	return server + map[string]string{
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
	if p.System.MeansRedis(s.Name) {
		p.NeedServer(scenario.RedisName, false)
		if s.Action != "crash" && s.Action != "restart" {
			p.Problemf(s.At, "%s: Redis has no standby here", s.Action)
		}
		return
	}
	name := p.Database(s.At, s.Name)
	if _, known := p.System.Databases.Get(name); !known {
		return
	}
	p.NeedServer(name, s.Action == "promote")
	earlier := scenario.State[standbys](p)
	if earlier.detached == nil {
		earlier.detached, earlier.promoted = map[string]*Database{}, map[string]bool{}
	}
	switch {
	case s.Action != "detach" && s.Action != "promote":
	case earlier.promoted[name]:
		p.Problemf(s.At, "%s: the standby of database %s has already taken over, and there is "+
			"no other", s.Action, name)
	case s.Action == "promote":
		earlier.promoted[name] = true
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

// Do closes lostreply's own connections to the server, and then crashes, restarts or replaces it.
func (s *Database) Do(ctx context.Context, fx *run.Fixture) ([]report.Entry, error) {
	if fx.System().MeansRedis(s.Name) {
		if s.Action == "crash" {
			return nil, fx.Redis().Crash(ctx)
		}
		return nil, fx.Redis().Restart(ctx)
	}
	if err := fx.CloseSessions(ctx, s.Name); err != nil {
		return nil, err
	}
	target := fx.Database(s.Name)
	switch s.Action {
	case "crash":
		return nil, target.Crash(ctx)
	case "restart":
		return nil, target.Restart(ctx)
	case "detach":
		return nil, target.Detach(ctx)
	default:
		return nil, target.Promote(ctx)
	}
}
