package baseline

import (
	"context"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// This file contains the calibration runs that follow the baseline run.

// runCalibration adds three fault-free runs to e: at a later date, with different generated IDs, and with two instances
// of the job.
func (c *calibrator) runCalibration(ctx context.Context, e *oracle.CalibrationData) error {
	c.options.Stage("calibrating with a later date, other ids and two jobs")
	pauses := c.pauses()
	var later *runs.Observation
	group, during := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		later, err = c.runLater(during, pauses)
		return err
	})
	group.Go(func() error {
		renumbered, err := c.run(during, func(s *plan.Script) {
			s.BeforeJob = []scenario.Step{runs.Probe(runs.SkipIDs).Step()}
			s.Open(1)
		}, nil)
		if err == nil { // the job itself may have failed, if it hard-codes an ID
			e.Renumbered = renumbered.History
		}
		return err
	})
	why := "put " + scenario.JobNumber + " into --job"
	if !c.job.IsAdded() {
		why = "there is no --job"
	}
	isSubmittedByUser := c.job.IsAdded() && !c.job.IsStripeJob()
	if isSubmittedByUser || c.job.Once {
		group.Go(func() error {
			two, err := c.run(during, (*plan.Script).OpenTwo, nil)
			switch {
			case err != nil:
				return err
			case !c.job.Requests && c.hasFailedJob(two.History):
				why = "the second job's command fails"
			case two.Problem == "":
				e.Two = two.History
			case c.job.DiffersEachTime():
				why, _, _ = strings.Cut(two.Problem, "\n")
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if (len(e.Two.Workers) == 0 || !c.job.DiffersEachTime()) && !c.job.IsStripeJob() {
		c.notTested("whether two distinct jobs are both processed (" + why + ")")
	}
	return c.chooseLater(ctx, e, later, pauses)
}

// checkComparable returns a NeedsInput error if the baseline run has no effects to compare. It also records coverage
// gaps, such as refused connections and stores whose changes can't be read.
func (c *calibrator) checkComparable(e oracle.CalibrationData, points []plan.Point, idleRun idleBehavior) error {
	model := oracle.Learn(e)
	baseline, compared := e.Baseline, model.Compared()
	c.remarks.Notes = append(c.remarks.Notes, model.Reservations()...)
	if len(compared) == 0 && len(e.Known.Declared) > 0 {
		return project.NeedsInputf(
			"with your roles, nothing is left to compare. Remove the role ignore from what this job changes, " +
				"or give another job",
		)
	}
	if len(compared) == 0 {
		return project.NeedsInputf(
			"two runs of your worker have no result in common, so there is nothing to compare. " +
				"Give a job that changes something with --job",
		)
	}
	for _, store := range slices.Sorted(maps.Keys(baseline.Incomplete)) {
		if hasUnseenWrite(baseline, points, store) {
			c.doubts = append(c.doubts, "the changes in "+store+": "+baseline.Incomplete[store])
		} else {
			c.notTested("some changes in " + store + " (" + baseline.Incomplete[store] + ")")
		}
	}
	for i, address := range c.system.Loaded().Ignore { // --ignore entries come first, then the idle run's
		call := route.RefusedConnection{Host: address.Host, Port: address.Port}
		comesWithoutJob := c.job.IsAdded() && len(c.options.Ignore) <= i && i < idleRun.ignored
		if comesWithoutJob && call.NeedsSidecar() == "" {
			note := "a call to " + address.String() + " was refused. Your worker also makes it without a job"
			c.remarks.Notes = append(c.remarks.Notes, note)
		} else {
			c.notTested(address.String())
		}
	}
	c.noteSidecars(baseline)
	return nil
}

// noteSidecars reports a coverage gap for each sidecar that gets requests other than queries.
func (c *calibrator) noteSidecars(baseline history.History) {
	for _, each := range c.system.Loaded().Programs.Entries {
		if each.Value.Sidecar && baseline.Any(func(op *history.Operation) bool { return op.To == each.Name }) {
			c.notTested("any state that the sidecar " + each.Name + " keeps outside lostreply's stores")
		}
	}
}

// hasUnseenWrite reports whether the job writes to a table of store for which the baseline run recorded no effect.
func hasUnseenWrite(baseline history.History, points []plan.Point, store string) bool {
	lacksEffect := func(table string) bool {
		isInTable := func(e history.Effect) bool { return strings.HasSuffix(table, e.Object) }
		return !slices.ContainsFunc(baseline.Effects, isInTable)
	}
	return slices.ContainsFunc(points, func(p plan.Point) bool {
		return p.To == store && !p.Routine && slices.ContainsFunc(p.Writes, lacksEffect)
	})
}

// runDeclinedPayment adds a run in which the job's payment, if any, is declined. It shows which effects depend on the
// payment. An incomplete run is discarded.
func (c *calibrator) runDeclinedPayment(ctx context.Context, pl *plan.Plan, e *oracle.CalibrationData) error {
	payment := classify.PaymentOf(compare.Learn(e.Samples))
	if payment == "" {
		return nil
	}
	c.options.Stage("running the job with a declined payment")
	request := verdict.RunRequest{Calibration: &oracle.CalibrationRun{Refuse: payment}}
	r, err := c.executor.Execute(ctx, runs.Task{Setting: c.setting(), Plan: pl, Request: request})
	if r.Complete {
		e.Refusal = r.History
	}
	return err
}
