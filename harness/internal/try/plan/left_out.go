package plan

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// The reasons why a baseline operation gets no fault.
const (
	comesWithoutJob = "your programs also do this without the job"
	isBehindRead    = "a breakpoint cannot distinguish it from the preceding empty read"
	changesNothing  = "it changes nothing, or fails even without a fault"
	onlyPrepares    = "it only prepares a connection, or begins or ends a transaction without a write"
	isInEmbedded    = "an embedded database gets faults only at its commits"
	isInStripeJob   = "jobs that Stripe initiates get only a crash and an error at each write or call"
	hasNoFault      = "lostreply has no fault for it"
)

// storeReads returns the store reads that the job causes, split into one primary read per table or key and the further
// ones. The primary read is the first that returns data, if any does, because mistaking an error for "not found"
// matters most there.
func (pl *Plan) storeReads(
	baseline history.History,
	reads []*history.Operation,
	without oracle.CalibrationData,
) (first, further []planner.Change) {
	anyway, begins := map[string]int{}, pl.clientBegins(baseline)
	for _, op := range without.Start.Operations {
		if pl.Job.IsAdded() {
			anyway[op.Shape()]++
		}
	}
	for _, op := range reads {
		anyway[op.Shape()]--
		if !pl.MayFail(op) {
			continue
		}
		read := planner.Change{Operation: op, Shape: targetOf(op)}
		at := slices.IndexFunc(first, func(other planner.Change) bool { return other.Shape == read.Shape })
		occursWithoutJob := anyway[op.Shape()] >= 0 && !pl.readsForRequest(op)
		switch {
		case occursWithoutJob || op.Reply.Sequence < begins || pl.isUpkeep(op, without):
			pl.reasons[op.ID] = comesWithoutJob
		case at < 0:
			first = append(first, read)
		case first[at].Reply.Idle && !op.Reply.Idle:
			further = append(further, planner.Change{Operation: first[at].Operation, Shape: first[at].Operation.Shape()})
			first[at] = read
		default:
			further = append(further, planner.Change{Operation: op, Shape: op.Shape()})
		}
	}
	return first, further
}

// targetOf returns a grouping key for what a query reads: its key or its tables. A write that matches no row gets a
// different grouping key from a read of the same table.
func targetOf(read *history.Operation) string {
	target := fmt.Sprint(read.To, " ", cmp.Or(read.Object, history.WithoutIDs(read.Item)), read.Writes)
	if statement, _ := read.Request.Content(); read.Transactional {
		target += strings.Join(joinedTable.FindAllString(statement, -1), "")
	}
	return target
}

// dropHiddenReads keeps only one of several reads that would get the same breakpoint. An empty read does not increment
// the event counter, so it shares its occurrence number with the next read.
func (pl *Plan) dropHiddenReads() {
	slices.SortStableFunc(pl.reads, func(a, b Point) int {
		return CompareBools(a.readsAgain, b.readsAgain)
	})
	isTaken := map[string]bool{}
	pl.reads = slices.DeleteFunc(pl.reads, func(p Point) bool {
		address := fmt.Sprintln(p.WorkerID, p.Event, p.Nth)
		if isTaken[address] {
			pl.reasons[p.ID] = isBehindRead
			return true
		}
		isTaken[address] = true
		return false
	})
}

// noteTimersCharges reports a payment endpoint as untested (in pl.Unreachable) if all calls to it were classified as
// periodic background work. Otherwise a misclassified payment would silently get no faults.
func (pl *Plan) noteTimersCharges() {
	for _, name := range pl.Calibration.Known.Charging {
		isPoint := slices.ContainsFunc(pl.Points, func(p Point) bool { return p.Event == name })
		if !isPoint && slices.ContainsFunc(pl.Baseline().Calls(name), pl.Heartbeats.Has) {
			line := "faults at " + name + ", as your programs make the same calls without the job"
			pl.Unreachable = append(pl.Unreachable, line)
		}
	}
}

// LeftOut lists the baseline operations that get no fault. It returns one line per reason, in the form "reason:
// operation, operation".
func (pl *Plan) LeftOut() (lines []string) {
	hasFault, polls := map[int]bool{}, map[string]bool{}
	for _, p := range pl.applicable() {
		hasFault[p.OperationID()] = true
	}
	for _, op := range pl.Calibration.Restart.Operations {
		polls[op.Shape()] = true
	}
	labels := map[string]map[string]bool{}
	for _, op := range planner.AfterPreparation(pl.Job.UnderTest(pl.Baseline())).Operations {
		if op.Kind == history.Exit || hasFault[op.ID] {
			continue
		}
		why := cmp.Or(pl.reasons[op.ID], pl.whyNoPoint(op, polls[op.Shape()]))
		if labels[why] == nil {
			labels[why] = map[string]bool{}
		}
		labels[why][op.LabelWithoutIDs()] = true
	}
	for _, why := range sortedKeys(labels) {
		lines = append(lines, why+": "+strings.Join(sortedKeys(labels[why]), ", "))
	}
	if len(pl.independent) > 0 {
		names := strings.Join(pl.independent, ", ")
		lines = append(lines, "the jobs share no table, key or object: a race with "+names)
	}
	return lines
}

// whyNoPoint returns the reason why an operation was never considered as an injection point.
func (pl *Plan) whyNoPoint(op *history.Operation, isPoll bool) string {
	prepares := op.Access == history.Configures || op.Access == history.Begins
	commitsNothing := op.Verb == history.CommitName && !op.Has(history.CommitName)
	switch {
	case op.BypassesBreakpoints():
		return planner.IsUnseen
	case op.Observed && op.Reply.InTransaction:
		return isInEmbedded
	case prepares || op.RollsBack || commitsNothing:
		return onlyPrepares
	case isPoll:
		return comesWithoutJob
	case op.MayChange() && op.Replied() && !planner.IsChange(op):
		return changesNothing
	case pl.Job.IsStripeJob():
		return isInStripeJob
	}
	return hasNoFault
}

// joinedTable matches a JOIN keyword and its table.
var joinedTable = regexp.MustCompile(`(?i)\bjoin\s+[\w."` + "`" + `]+`)

// GapsForSearches describes the faults that only a searching scenario can inject into this job's programs, each with
// the recipe for it. They have no fault-free equivalent that `try` could compare with.
func (pl *Plan) GapsForSearches() (lines []string) {
	if work := cmp.Or(PeriodicChange(pl.Calibration.Start, pl.Calibration.Known), pl.idleSweep()); work != nil {
		lines = append(lines, "faults in periodic work, such as "+planner.LabelOf(work)+" ("+PeriodicRecipe+")")
	}
	if slices.ContainsFunc(pl.applicable(), func(p Planned) bool { return p.Family == planner.Decline }) {
		lines = append(lines, "faults after a declined payment (see docs/guides/RECIPES.md#a-payment)")
	}
	return lines
}

// PeriodicRecipe points to the searching scenario for periodic work.
const PeriodicRecipe = "see docs/guides/RECIPES.md#a-cron-job"

// PeriodicChange returns a change that a timer makes in a run without a job, or nil. It prefers a service call, and
// leaves out data with the role `ignore`, such as the heartbeats of well-known queue libraries.
func PeriodicChange(idle history.History, known compare.Knowledge) (first *history.Operation) {
	isCompared := func(r resource) bool { return known.Of(r.server, r.name) != compare.Ignore }
	for _, op := range idle.Operations {
		switch {
		case !followsStartup(op) || !planner.IsChange(op):
		case op.Call != nil:
			return op
		case first == nil && isKnownWrite(op) && slices.ContainsFunc(resourcesOf(op), isCompared):
			first = op
		}
	}
	return first
}

// idleSweep returns a periodic query on the job's data that never finds anything in the baseline, or nil. Its work,
// such as the charge at the end of a trial, is not due yet and has no injection points.
func (pl *Plan) idleSweep() *history.Operation {
	findsWork := map[string]bool{}
	for _, op := range pl.Baseline().Operations {
		findsWork[op.Shape()] = findsWork[op.Shape()] || !op.Reply.Idle
	}
	written := pl.footprintOf(planner.IsChange).writes
	for _, op := range pl.Calibration.Start.Where(followsStartup).Where(looksForWork).Operations {
		if !findsWork[op.Shape()] && slices.ContainsFunc(resourcesOf(op), func(r resource) bool { return written[r] }) {
			return op
		}
	}
	return nil
}

func followsStartup(op *history.Operation) bool { return op.Request.Time > 2*step.FirstQuiet }
