package try

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"lostreply/harness/fixture"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/source"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// This file makes located runs: see package source. No verdict sees them, and they add nothing to system.yaml.

// watchLanguages notes which programs of a run are in a language that has a preload. A command such as ./start does not
// tell. So it looks at the processes, at the first request of each kind.
func (t *runner) watchLanguages(fx *fixture.Fixture) {
	var seen sync.Map
	fx.OnRequest(func(op *history.Operation) {
		if _, isOld := seen.LoadOrStore([3]string{op.Worker, op.To, op.Verb}, true); isOld {
			return
		}
		for _, w := range fx.Workers() {
			if _, isKnown := t.preloaded.Load(
				w.Program,
			); !isKnown &&
				slices.ContainsFunc(w.Executables(), source.Supports) {
				t.preloaded.Store(w.Program, true)
			}
		}
	})
}

// locatable returns the programs in a language that package source supports.
func (t *runner) locatable() (programs []string) {
	for name := range t.preloaded.Range {
		programs = append(programs, name.(string))
	}
	return programs
}

// locate returns the function that finds the lines for stories.
func (t *runner) locate(ctx context.Context, pl *plan.Plan) tell.Locate {
	return func(o verdict.Outcome, wanted []*history.Operation) (source.Lines, string) {
		wanted = slices.DeleteFunc(slices.Clone(wanted), func(op *history.Operation) bool {
			return !source.CanLocate(op) || !slices.ContainsFunc(o.History.Workers, func(w history.Worker) bool {
				return w.WorkerID == op.WorkerID && slices.Contains(t.locatable(), w.Program)
			})
		})
		if len(wanted) == 0 {
			return nil, ""
		}
		p := pl.WithKey(o.Fault.Key)
		last := slices.MaxFunc(wanted, func(a, b *history.Operation) int { return a.ID - b.ID })
		// Up to its fault, a run is the baseline. After it, the same request may come from another line, such as that of a sweep.
		if p.Test == judge.Alone || last.ID <= o.Held && !p.Family.Overlaps() && !p.BeforeJob {
			baseline := t.locatedBaseline(ctx)
			if lines, hasAll := baseline.Match(o.History, wanted); hasAll {
				return lines, baseline.Minified
			}
		}
		// The limit is round, so that the stories of one run share the located one.
		until := last.Request.Time.Round(time.Hour) + time.Hour
		run := t.locatedRun(ctx, o.Key, until, o.WasHeld, func(s *plan.Script) {
			if p.Variant = o.Variant; o.HadMoreTime && p.OutlivesLease {
				call, release := o.HeldFor()
				s.SlowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
			} else if o.HadMoreTime {
				s.Thorough, s.Until = true, o.Lasted()
			}
			p.Write(s, string(p.Phase))
		})
		lines, _ := run.Match(o.History, wanted)
		return lines, run.Minified
	}
}

func (t *runner) locatedBaseline(ctx context.Context) source.Run {
	return t.locatedRun(ctx, "baseline", patience, false, func(s *plan.Script) {
		s.Open(1)
		s.Rest()
		s.Steps = append(s.Steps, probe(func(context.Context, *fixture.Fixture) error { return errDecided }).step())
	})
}

// locatedPrefix begins the name under which a located run is saved.
const locatedPrefix = "lines-"

// locatedRun returns the located run with a key, and makes it unless it is saved. It ends at the first request after some
// virtual time. If it fails, it only has fewer lines. It has none if it misses a breakpoint that it must reach.
func (t *runner) locatedRun(
	ctx context.Context,
	key string,
	until time.Duration,
	mustHold bool,
	write func(*plan.Script),
) (run source.Run) {
	name := locatedPrefix + project.Checksum(fmt.Sprint("lines until ", until, " of ", key))
	mutex, _ := t.locating.LoadOrStore(t.saved.path+name, &sync.Mutex{})
	mutex.(*sync.Mutex).Lock()
	defer mutex.(*sync.Mutex).Unlock()
	if t.saved.read(name, &run) == nil || ctx.Err() != nil {
		return run
	}
	t.options.Stage("finding the lines of your code")
	running, stop := context.WithCancel(ctx)
	defer stop()
	locator, s := &source.Locator{}, t.scenarioOf(write)
	s.System = t.system.Loaded()
	s.File = s.System.File
	s.Prepare()
	s.Steps = slices.Insert(s.Steps, 0, probe(func(_ context.Context, fx *fixture.Fixture) error {
		fx.Locator = locator
		fx.OnRequest(func(op *history.Operation) {
			if locator.Locate(op); fx.Time.Elapsed() > until {
				stop()
			}
		})
		return nil
	}).step())
	r := t.runOnce(running, s)
	if ctx.Err() != nil {
		return source.Run{}
	}
	if r.WasHeld || !mustHold {
		run = locator.Result(r.History)
	}
	_ = t.saved.write(name, run) // otherwise it is made again
	return run
}
