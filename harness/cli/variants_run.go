package cli

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/search"
	"lostreply/harness/internal/variant/mutation"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// variantsRun collects the results of `lostreply variants`, the mutation testing command.
type variantsRun struct {
	plan      *variantsPlan
	table     *mutation.Table
	rows      []mutation.Row
	tally     mutation.Tally
	coverage  mutation.Coverage
	clean     check.Summary // totals of the runs without a variant
	cleanRuns int
	skipped   int // scenarios that this machine can't run
}

// batch is one build of the system under test, unmodified or deliberately buggy, and the scenario runs against it.
type batch struct {
	runs      []mutation.VariantRun
	buildErr  error
	buildTime time.Duration
	done      chan struct{}
}

// run runs all batches on the same servers. It starts them in this order: the clean runs (without a variant), each
// variant, and the negative controls without their bug.
func (r *variantsRun) run(ctx context.Context, parallel int) (err error) {
	shared, err := prepare.Open(prepare.Options{HideFacts: true, Log: logToStderr, Advice: seeDoctor()})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var batches []*batch
	defer func() {
		cancel()
		for _, b := range batches {
			<-b.done // the runs must end before the servers stop
		}
		err = errors.Join(err, shared.Close(context.WithoutCancel(ctx)))
	}()
	if err := shared.Prepare(ctx, scenariosOf(r.plan.clean)); err != nil {
		return err
	}
	if err := shared.Expect(scenariosOf(slices.Concat(r.plan.runs...))); err != nil {
		return err
	}
	cleanAndVariants := append([][]mutation.VariantRun{r.plan.clean}, r.plan.runs...)
	for _, runs := range append(cleanAndVariants, r.plan.controls) {
		batches = append(batches, &batch{runs: runs, done: make(chan struct{})})
	}
	go startBatches(ctx, shared, batches, parallel)
	return r.collect(ctx, batches)
}

// collect evaluates the batches in order, each as soon as it is done.
func (r *variantsRun) collect(ctx context.Context, batches []*batch) error {
	for i, b := range batches {
		<-b.done
		if ctx.Err() != nil {
			return ctx.Err()
		}
		variant := i - 1 // the first batch has no variant, and the last is for the controls
		switch {
		case i == 0:
			for _, run := range b.runs {
				r.addCleanRun(run)
			}
			printf("clean         scenarios=%d checks=%d failed=%d\n", r.cleanRuns,
				r.clean.Passed, r.clean.Failed)
		case variant < len(r.plan.variants):
			if err := r.addVariant(r.plan.variants[variant], b); err != nil {
				return err
			}
		default:
			for _, run := range b.runs {
				r.coverage.Add(run, mutation.Clean, false) // false: a negative control was written for its variant
			}
		}
		b.runs = nil // free the memory of their histories
	}
	return nil
}

func (r *variantsRun) addVariant(v mutation.Variant, b *batch) error {
	row := mutation.Judge(v, b.runs, &r.coverage, b.buildErr)
	row.Took += b.buildTime
	for _, run := range b.runs {
		r.coverage.Add(run, v.Label(), run.IsControl) // only its negative control was written for this variant
	}
	r.rows = append(r.rows, row)
	r.tally[row.Verdict]++
	return r.table.Row(row)
}

// startBatches builds as many batches at once as there are cores, and runs each batch when it is built.
func startBatches(ctx context.Context, shared *prepare.Shared, batches []*batch, parallel int) {
	building := make(chan struct{}, runtime.NumCPU())
	slots := make(chan struct{}, scenariosAtOnce(parallel))
	limiter := runner.NewLimiter(parallel, runtime.GOMAXPROCS(0))
	scenarios := search.NewRunner(shared, limiter, search.Options{OnlyVerdicts: true})
	for _, b := range batches {
		building <- struct{}{}
		started := realtime.Now()
		go func() {
			defer close(b.done)
			b.buildErr = shared.Build(ctx, scenariosOf(b.runs))
			b.buildTime = realtime.Since(started)
			<-building
			if b.buildErr == nil {
				b.run(ctx, scenarios, slots)
			}
		}()
	}
}

func (b *batch) run(ctx context.Context, scenarios *search.Runner, slots chan struct{}) {
	var running sync.WaitGroup
	for i := range b.runs {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if ctx.Err() == nil {
				b.runs[i].Result = scenarios.Run(ctx, b.runs[i].Scenario)
			}
		})
	}
	running.Wait()
}

func scenariosOf(runs []mutation.VariantRun) []*scenario.Scenario {
	var all []*scenario.Scenario
	for _, run := range runs {
		all = append(all, run.Scenario)
	}
	return all
}
