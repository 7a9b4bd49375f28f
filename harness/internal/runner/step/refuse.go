package step

import (
	"context"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Refuse refuses a worker's new connections to a database until an event comes. It also refuses them if the worker is
// restarted. Open connections proceed. At the end, the scenario is inconclusive if no connection was refused.
type Refuse struct {
	At       yaml.Position `key:"-"`
	Worker   yaml.Text     `key:"worker,required" doc:"The worker, started or not."`
	Database yaml.Text     `key:"database" doc:"The database. Default: the only one."`
	Until    RefusedUntil  `key:"until,required" doc:"The event that ends it."`
}

// RefusedUntil names the event that ends a refusal. The refusal ends as soon as the other side has handled the next
// request with this name, whether or not the worker gets the reply.
type RefusedUntil struct {
	At     yaml.Position `key:"-"`
	Worker yaml.Text     `key:"worker" doc:"Whose event it is. Default: the refused worker's."`
	Event  yaml.Text     `key:"event,required" doc:"An event, such as stripe.pay, update orders, commit or exit."`
}

// Traits returns the step's properties.
func (*Refuse) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Refuse) Doc() string {
	return "Refuse a worker's new connections to a database until an event occurs."
}

// endingWorker returns the worker whose event ends the refusal.
func (s *Refuse) endingWorker() yaml.Text {
	if s.Until.Worker.Value != "" {
		return s.Until.Worker
	}
	return s.Worker
}

// Plan checks, after all steps are planned, that the worker can still connect, and that the event can still come.
func (s *Refuse) Plan(p *scenario.Plan) {
	database := p.Database(s.At, s.Database)
	p.NeedsServer(s.At, s.Database)
	p.ValidateEvent(s.Until.Event)
	// Note now which workers have ended. When the AtEnd function runs, later steps have changed Worker.Alive.
	atRefusal, hadEnded := map[string]*scenario.Worker{}, map[string]bool{}
	for _, name := range p.WorkerNames() {
		atRefusal[name] = p.Worker(name)
		hadEnded[name] = !atRefusal[name].Alive
	}
	// runsLater reports whether the worker runs at the refusal, or is started after it.
	runsLater := func(name string) bool {
		latest := p.Worker(name)
		return latest != nil && (latest != atRefusal[name] || !hadEnded[name])
	}
	p.AtEnd(func() {
		untilWorker, event := s.endingWorker(), s.Until.Event.Value
		sameWorker := untilWorker.Value == s.Worker.Value
		switch {
		case !runsLater(s.Worker.Value):
			reportUnreachable(p, s.Worker, "there is no connection to refuse")
		case sameWorker && atRefusal[s.Worker.Value] == nil && needsDatabase(p, event, database):
			p.Problemf(s.Until.At, "this refusal can never end: worker %s has no connection "+
				"yet, so its %s can't happen while connections are refused; name an event of another worker, "+
				"or exit", s.Worker.Value, event)
		case !sameWorker && !runsLater(untilWorker.Value):
			reportUnreachable(p, untilWorker, "its "+event+" can't happen")
		}
	})
}

// reportUnreachable reports a validation error for a worker that is unknown or does not run after the `refuse` step.
// consequence ends the message, as in "there is no connection to refuse".
func reportUnreachable(p *scenario.Plan, name yaml.Text, consequence string) {
	if p.Worker(name.Value) == nil {
		p.Problemf(name.At, "%s", yaml.Unknown("worker", name.Value, p.WorkerNames()))
		return
	}
	p.Problemf(name.At, "worker %s has already ended and is not started again: %s", name.Value, consequence)
}

// needsDatabase reports whether the event can come only over a connection to the database.
func needsDatabase(p *scenario.Plan, event, database string) bool {
	if event == history.CommitName {
		return p.System.OnlyDatabase() == database
	}
	named, known := yaml.Get(p.System.Events, event)
	return known && p.System.DatabaseOf(named.Database) == database
}

// Do begins to refuse connections.
func (s *Refuse) Do(_ context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	fx.Refuse(fixture.Refusal{
		At: s.At, Worker: s.Worker.Value, Database: fx.System().DatabaseOf(s.Database),
		UntilWorker: s.endingWorker().Value, UntilEvent: s.Until.Event.Value,
	})
	return nil, nil
}
