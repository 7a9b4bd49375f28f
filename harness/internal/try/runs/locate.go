package runs

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/source"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
)

// This file executes instrumented runs that map operations to source lines (see package source). They affect neither
// the verdict nor system.yaml.

// LocateRequest describes an instrumented run that maps operations to source lines. If the run fails, fewer lines are
// found, but no error is reported.
type LocateRequest struct {
	Key string
	// Write adds the run's steps to a script.
	Write func(*plan.Script)
	// Until limits the run, which stops at the first request after this much virtual time.
	Until time.Duration
	// MustHold discards the result unless the run reaches its breakpoint.
	MustHold bool
}

// locatedPrefix is the file name prefix of source-location runs in the cache.
const locatedPrefix = "lines-"

// Locate implements [Executor].
func (t *Runner) Locate(ctx context.Context, s config.Setting, cached *Cache, l LocateRequest) (run source.Run) {
	name := locatedPrefix + project.Checksum(fmt.Sprint("lines until ", l.Until, " of ", l.Key))
	mutex, _ := t.locating.LoadOrStore(cached.path+name, &sync.Mutex{})
	mutex.(*sync.Mutex).Lock()
	defer mutex.(*sync.Mutex).Unlock()
	if cached.Read(name, &run) == nil || ctx.Err() != nil {
		return run
	}
	s.Options.Stage("finding the lines of your code")
	running, stop := context.WithCancel(ctx)
	defer stop()
	locator, built := &source.Locator{}, s.ScenarioOf(l.Write)
	built.System = s.System.Loaded()
	built.File = built.System.File
	built.Prepare()
	built.Steps = slices.Insert(built.Steps, 0, Probe(func(_ context.Context, fx *fixture.Fixture) error {
		fx.Locator = locator
		fx.OnRequest(func(op *history.Operation) {
			locator.Locate(op)
			if fx.Time.Elapsed() > l.Until {
				stop()
			}
		})
		return nil
	}).Step())
	r := t.runOnce(running, s, built)
	t.Timing.add(config.ForSourceLines, r)
	if ctx.Err() != nil {
		return source.Run{}
	}
	if r.WasHeld || !l.MustHold {
		run = locator.Result(r.History)
	}
	_ = cached.Write(name, run) // on failure, the run is simply executed again next time
	return run
}

// LocatedBaseline returns the request to find the source lines of the job's fault-free run.
func LocatedBaseline() LocateRequest {
	return LocateRequest{Key: "baseline", Until: config.Patience, Write: func(s *plan.Script) {
		s.Open(1)
		s.AwaitQuiescence()
		s.Steps = append(s.Steps, Probe(func(context.Context, *fixture.Fixture) error { return ErrDecided }).Step())
	}}
}

// Lines returns the function with which reports find the source lines of a job's operations.
func Lines(ctx context.Context, executor Executor, s config.Setting, cached *Cache, pl *plan.Plan) render.Locate {
	return func(o verdict.Outcome, wanted []*history.Operation) (source.Lines, string) {
		locatable := executor.Measured().Locatable
		wanted = items.Filter(wanted, func(op *history.Operation) bool {
			return source.CanLocate(op) && slices.ContainsFunc(o.History.Workers, func(w history.Worker) bool {
				return w.WorkerID == op.WorkerID && slices.Contains(locatable, w.Program)
			})
		})
		if len(wanted) == 0 {
			return nil, ""
		}
		p := pl.WithKey(o.Fault.Key)
		last := slices.MaxFunc(wanted, func(a, b *history.Operation) int { return a.ID - b.ID })
		// Before the fault, a run equals the baseline. After it, the same query may come from another line, such as a
		// recovery sweep.
		endsAtFault := last.ID <= o.Held && !p.Family.Overlaps() && !p.BeforeJob
		if p.RunKind == oracle.BaselineOnly || endsAtFault {
			baseline := executor.Locate(ctx, s, cached, LocatedBaseline())
			if lines, hasAll := baseline.Match(o.History, wanted); hasAll {
				return lines, baseline.Minified
			}
		}
		// Round the limit, so that all findings from one run share one cached source-location run.
		until := last.Request.Time.Round(time.Hour) + time.Hour
		located := LocateRequest{Key: o.Key, Write: stepsLike(o, p), Until: until, MustHold: o.WasHeld}
		run := executor.Locate(ctx, s, cached, located)
		lines, _ := run.Match(o.History, wanted)
		return lines, run.Minified
	}
}

// stepsLike returns a function that writes the steps of the fault p with the same durations as in the run o.
func stepsLike(o verdict.Outcome, p plan.Planned) func(*plan.Script) {
	p.RunOptions = o.RunOptions
	return func(s *plan.Script) {
		if o.HadMoreTime && p.OutlivesLease {
			call, release := o.HeldFor()
			s.SlowFor = (release.Time - call.Reply.Time).Truncate(time.Second)
		} else if o.HadMoreTime {
			s.Thorough, s.Until = true, o.Lasted()
		}
		p.Write(s, string(p.Phase))
	}
}

// watchLanguages records which programs use a runtime that package source can instrument. A command such as ./start
// does not reveal that, so it inspects the processes at the first request of each kind.
func (t *Runner) watchLanguages(fx *fixture.Fixture) {
	var seen sync.Map
	fx.OnRequest(func(op *history.Operation) {
		if _, isOld := seen.LoadOrStore([3]string{op.Worker, op.To, op.Verb}, true); isOld {
			return
		}
		for _, w := range fx.Workers() {
			_, isKnown := t.preloaded.Load(w.Program)
			if !isKnown && slices.ContainsFunc(w.Executables(), source.Supports) {
				t.preloaded.Store(w.Program, true)
			}
		}
	})
}

// locatable returns the programs in a language that package source supports.
func (t *Runner) locatable() (programs []string) {
	for name := range t.preloaded.Range {
		programs = append(programs, name.(string))
	}
	return programs
}
