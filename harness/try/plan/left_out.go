package plan

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge"
)

// Each call, write and read of a job is a point with a fault, or is left out for one of these reasons.
const (
	comesWithoutJob = "your programs also do this without the job"
	isInLoop        = "it repeats an earlier point, as in a loop"
	readsTableAgain = "another read of its table or key gets the fault"
	changesNothing  = "it changes nothing, or fails even without a fault"
	onlyPrepares    = "it only prepares a connection, or begins or ends a transaction without a write"
	isInTransaction = "it is in a transaction whose last write and commit get the faults"
	isUnseen        = "it does not pass through lostreply"
	getsOnlyKills   = "Stripe's own jobs get only a kill after each write or call"
	hasNoFault      = "lostreply has no fault for it"
)

// storeReads returns one read of each table or key that the job causes. That is the first that finds something, if there is one: to take
// an error for "not found" matters only there.
func (pl *Plan) storeReads(
	baseline history.History,
	reads []*history.Operation,
	without judge.Experiments,
) (chosen []Change) {
	anyway, begins := map[string]int{}, pl.clientBegins(baseline)
	for _, op := range without.Start.Operations {
		if pl.Job.IsAdded() {
			anyway[op.Shape()]++
		}
	}
	for _, op := range reads {
		store, _ := pl.Loaded().StoreOf(text(op.To))
		shape, target := op.Shape(), op.To+" "+cmp.Or(op.Object, history.WithoutIDs(op.Item))
		if statement, _ := op.Request.Content(); op.Transactional { // it may be the only read of another table
			target += strings.Join(joinedTable.FindAllString(statement, -1), "")
		}
		at := slices.IndexFunc(chosen, func(other Change) bool { return other.Shape == target })
		switch anyway[shape]--; {
		case op.Kind != history.Query || store.Kind == nil || store.Kind.ReadFails == "" || op.Object+op.Item == "" || op.Observed || op.Blocking || op.Reply.ErrorCode != "":
		case anyway[shape] >= 0 || op.Reply.Sequence < begins || pl.isUpkeep(op, without):
			pl.reasons[op.ID] = comesWithoutJob
		case at < 0:
			chosen = append(chosen, Change{op, target})
		case chosen[at].Reply.Idle && !op.Reply.Idle:
			pl.reasons[chosen[at].ID], chosen[at].Operation = readsTableAgain, op
		default:
			pl.reasons[op.ID] = readsTableAgain
		}
	}
	return chosen
}

// LeftOut returns a line for each reason, with the operations of the baseline that get no fault for it.
func (pl *Plan) LeftOut() (lines []string) {
	hasFault, polls := map[int]bool{}, map[string]bool{}
	for _, p := range pl.applicable() {
		hasFault[p.ID] = true
	}
	for _, op := range pl.Experiments.Restart.Operations {
		polls[op.Shape()] = true
	}
	labels := map[string]map[string]bool{}
	for _, op := range AfterPreparation(pl.Job.UnderTest(pl.Baseline())).Operations {
		if op.Kind == history.Exit || hasFault[op.ID] {
			continue
		}
		why := cmp.Or(pl.reasons[op.ID], whyNoPoint(op, polls[op.Shape()]))
		if why == hasNoFault && pl.Job.IsStripes() {
			why = getsOnlyKills
		}
		if labels[why] == nil {
			labels[why] = map[string]bool{}
		}
		labels[why][history.WithoutIDs(op.Label())] = true
	}
	for _, why := range sortedKeys(labels) {
		lines = append(lines, why+": "+strings.Join(sortedKeys(labels[why]), ", "))
	}
	if len(pl.strangers) > 0 {
		lines = append(
			lines,
			"it shares no table, key or object with this job: a race with "+strings.Join(pl.strangers, ", "),
		)
	}
	return lines
}

// whyNoPoint returns the reason for an operation that was never a candidate.
func whyNoPoint(op *history.Operation, isPoll bool) string {
	switch {
	case op.Observed:
		return isUnseen
	case op.Access == history.Configures || op.Access == history.Begins || op.RollsBack || op.Verb == history.CommitName && !op.Has(history.CommitName):
		return onlyPrepares
	case isPoll:
		return comesWithoutJob
	case op.MayChange() && op.Replied() && !IsChange(op):
		return changesNothing
	case op.MayChange() && op.Reply.InTransaction:
		return isInTransaction
	}
	return hasNoFault
}

// joinedTable matches each table that a query names after its first.
var joinedTable = regexp.MustCompile(`(?i)\bjoin\s+[\w."` + "`" + `]+`)
