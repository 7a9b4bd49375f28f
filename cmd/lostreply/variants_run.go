package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"

	"lostreply/harness"
	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/fixture"
	"lostreply/harness/mutation"
	"lostreply/harness/scenario"
)

// variantsRun is the progress of the command, and its results.
type variantsRun struct {
	plan      *variantsPlan
	table     *mutation.Table
	rows      []mutation.Row
	tally     mutation.Tally
	coverage  mutation.Coverage
	clean     check.Summary
	cleanRuns int
	skipped   int // scenarios that this machine can't run
}

// batch is one build, and the runs against it.
type batch struct {
	runs    []mutation.Run
	unbuilt error
	took    time.Duration // of the build
	done    chan struct{}
}

// carryOut runs everything on the same servers. It takes the results in order: first the runs without a variant,
// then each variant.
func (w *variantsRun) carryOut(ctx context.Context, c *variantsCommand) (err error) {
	parallel := c.Parallel
	if parallel == 0 {
		parallel = 2 * runtime.NumCPU()
	}
	in, err := fixture.Open(fixture.Options{
		Parallel: parallel, HideFacts: true, Log: func(line string) { fmt.Fprintln(os.Stderr, line) },
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var builds []*batch
	defer func() {
		cancel()
		for _, each := range builds {
			<-each.done // the runs must end before the servers stop
		}
		err = errors.Join(err, in.Close(context.WithoutCancel(ctx)))
	}()
	if err := in.Prepare(ctx, scenariosOf(w.plan.clean)); err != nil {
		return err
	}
	builds = append(builds, &batch{runs: w.plan.clean})
	for _, runs := range w.plan.runs {
		builds = append(builds, &batch{runs: runs})
	}
	builds = append(builds, &batch{runs: w.plan.controls})
	for _, each := range builds {
		each.done = make(chan struct{})
	}
	go start(ctx, in, builds, parallel)
	return w.take(ctx, builds)
}

// take evaluates the builds in order, each as soon as it is done.
func (w *variantsRun) take(ctx context.Context, builds []*batch) error {
	for i, each := range builds {
		<-each.done
		if ctx.Err() != nil {
			return ctx.Err()
		}
		variant := i - 1 // the first build has no variant, and the last is for the controls
		switch {
		case i == 0:
			for _, one := range each.runs {
				w.takeClean(one)
			}
			fmt.Printf("clean     scenarios=%d checks=%d failed=%d\n", w.cleanRuns,
				w.clean.Passed, w.clean.Failed)
		case variant < len(w.plan.variants):
			if err := w.takeVariant(w.plan.variants[variant], each); err != nil {
				return err
			}
		default:
			for _, one := range each.runs {
				w.coverage.Add(one, mutation.Clean, false)
			}
		}
		each.runs = nil // free the memory of their histories
	}
	return nil
}

func (w *variantsRun) takeVariant(v mutation.Variant, done *batch) error {
	row := mutation.Judge(v, done.runs, &w.coverage, done.unbuilt)
	row.Took += done.took
	for _, one := range done.runs {
		w.coverage.Add(one, v.Label(), one.Own)
	}
	w.rows = append(w.rows, row)
	w.tally[row.Verdict]++
	return w.table.Row(row)
}

// start builds as many batches at once as there are cores, and runs each batch when it is built.
func start(ctx context.Context, in *fixture.Shared, builds []*batch, parallel int) {
	building := make(chan struct{}, runtime.NumCPU())
	slots := make(chan struct{}, parallel)
	for _, each := range builds {
		building <- struct{}{}
		started := clock.Now()
		go func() {
			defer close(each.done)
			each.unbuilt = in.Build(ctx, scenariosOf(each.runs))
			each.took = clock.Since(started)
			<-building
			if each.unbuilt == nil {
				each.run(ctx, in, slots)
			}
		}()
	}
}

func (b *batch) run(ctx context.Context, in *fixture.Shared, slots chan struct{}) {
	var running sync.WaitGroup
	for i := range b.runs {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if ctx.Err() == nil {
				b.runs[i].Result = harness.RunScenario(ctx, in, b.runs[i].Scenario, harness.Hooks{})
			}
		})
	}
	running.Wait()
}

func scenariosOf(runs []mutation.Run) []*scenario.Scenario {
	var all []*scenario.Scenario
	for _, each := range runs {
		all = append(all, each.Scenario)
	}
	return all
}
