package plan

import (
	"fmt"
	"slices"
	"strconv"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// policy adapts a row of the fault table to jobs. The zero value takes the row as it is.
type policy struct {
	// RunKind tells the oracle which outcomes are valid after the fault.
	RunKind oracle.RunKind
	// needs is a further condition for the fault to be possible. Nil selects every point that the row selects.
	needs predicate
	// likely selects the points at which the fault is likely to reveal a new bug. The others require --all. Nil selects
	// every point.
	likely predicate
	// covered selects the points at which another row finds the same bugs: see Planned.IsRare. Nil selects none.
	covered predicate
	// adjust completes a point with what inject needs. It may be nil.
	adjust func(*Plan, Point) Point
	// inject writes the steps of a row that has no actions. If the row has a phase, they follow its breakpoint.
	inject func(*Script, Point)
	// onEvents replaces the row's actions in a job that Stripe initiates: see Script.onEvents.
	onEvents string
	// twoAtOnce submits two jobs before the workers start.
	twoAtOnce bool

	// oncePerServer marks a fault that usually reveals the same bug at every point of a store, such as a failure to
	// reconnect. Without --all, it is injected only at the store's first point and around service calls.
	oncePerServer bool
	// alsoAtResults exempts writes of results from oncePerServer. For example, a worker may try three times to book a
	// transfer and then mark it done anyway. Only an outage that starts at that write reveals the bug.
	alsoAtResults bool
	// endsWithFix marks a fault whose injection points a correct fix may remove: see EndsWithFix.
	endsWithFix bool
	// forStripe marks a fault that also applies to jobs that Stripe initiates, such as a renewal.
	forStripe bool
}

// predicate reports whether an injection point satisfies a condition of a policy.
type predicate func(pl *Plan, p Point) bool

func (is predicate) holdsAt(pl *Plan, p Point) bool { return is == nil || is(pl, p) }

// policies is in the order of the fault table. The interleavings are planned separately: see interleavingAt.
var policies = map[planner.FaultID]policy{
	"late-sender-commit":    {inject: holdSender, likely: commitsAfterPush, endsWithFix: true},
	"commit-after-delivery": {likely: commitsAfterPush, endsWithFix: true},
	"crash-after-call":      {forStripe: true},
	"duplicate-webhooks":    {forStripe: true, onEvents: step.Repeat},
	"buyer-never-returns":   {RunKind: oracle.BuyerLeaves},
	"return-during-webhook": {RunKind: oracle.AnyOrder, likely: mayMissConcurrentWrite},
	"concurrent-webhook":    {likely: mayMissConcurrentWrite},
	"overlapping-webhook": {
		RunKind: oracle.AnyOrder, inject: awaitNextWebhook,
		needs: liesBetweenWebhooks, likely: writesResult, adjust: waitsForNextWebhook,
	},
	"swapped-webhook":         {RunKind: oracle.AnyOrder},
	"reset-webhook":           {RunKind: oracle.Missed, needs: isSentOnce},
	"reversed-messages":       {RunKind: oracle.AnyOrder, inject: reverseMessages},
	"lock-timeout":            {likely: isLastWriteOrOfResult},
	"crash-after-commit":      {forStripe: true},
	"crash-before-commit":     {likely: followsUnheldWrite, forStripe: true},
	"overlapping-request":     {RunKind: oracle.Overlap, needs: mayOverlap, likely: mayBeStale},
	planner.ConcurrentRequest: {likely: mayMissDuplicate},
	"race-two-workers":        {RunKind: oracle.Race, inject: raceSecondJob, needs: hasSecondJob, likely: mayBeStale},
	"transient-error":         {forStripe: true},
	"deadlock":                {likely: isLastWrite, forStripe: true},

	"reversed-webhooks":      {RunKind: oracle.AnyOrder, forStripe: true, onEvents: step.Reverse},
	"late-webhooks":          {RunKind: oracle.AnyOrder},
	"subscription-billed":    {RunKind: oracle.Billed, needs: mayLeaveSubscription},
	"subscription-cancelled": {RunKind: oracle.Ended},
	"subscription-unpaid":    {RunKind: oracle.Ended},
	"subscription-replaced":  {RunKind: oracle.Resubscribed, inject: subscribeAgain, needs: hasCommand},
	"subscription-recovered": {RunKind: oracle.Recovered},
	"unpaid-return":          {RunKind: oracle.Decline},
	"expired-checkout":       {RunKind: oracle.Decline},
	"declined-buyer":         {RunKind: oracle.Decline},
	"late-checkout":          {RunKind: oracle.LatePayment},
	"late-payment":           {RunKind: oracle.LatePayment},
	"second-card":            {RunKind: oracle.SecondCard},
	"second-card-reordered":  {RunKind: oracle.AnyOrder},
	"webhooks-before-reply":  {RunKind: oracle.AnyOrder},
	"webhooks-after-commit":  {RunKind: oracle.AnyOrder},

	"swapped-request":             {RunKind: oracle.Swapped, needs: hasLaterRequest},
	"sender-crash":                {RunKind: oracle.KilledSender, inject: killSender, likely: leavesPartialState},
	"next-webhook-before-reply":   {RunKind: oracle.AnyOrder},
	"slow-connect":                {likely: exitsByItself},
	"crash-at-startup":            {RunKind: oracle.NoJob, inject: killStartUp},
	"concurrent-redelivery":       {needs: isLongRunning, likely: followsRead},
	"reset-first-of-two":          {RunKind: oracle.Race, twoAtOnce: true, needs: mayBeInBatch},
	"race-after-claim-one-worker": {RunKind: oracle.Race, inject: addSecondJob, needs: mayRaceAfterTaking},
	"second-worker-at-call":       {needs: hasOutcomeForSecond},
	"declined-call":               {RunKind: oracle.Decline, needs: takesMoney},
	"crash-after-response":        {forStripe: true},
	"crash-before-call":           {likely: differsFromKillBefore},
	"failed-read":                 {likely: mayDecideResult},
	"stored-error":                {RunKind: oracle.StoredError},
	"process-pause":               {needs: isLongRunning},
	"reply-after-lease":           {needs: isLongRunning},
	"expired-lock":                {likely: mayLoseLock},
	"network-outage":              {likely: movesMoney},
	"second-worker-at-write":      {needs: hasOutcomeForSecond, covered: getsRace},
	"store-outage":                {oncePerServer: true, alsoAtResults: true},
	"late-job-commit":             {RunKind: oracle.Race, inject: commitLate},
	"late-row-commit":             {RunKind: oracle.Race, inject: holdInsert, needs: mayHoldInsert},
	"slow-commit":                 {likely: writesResult},
	"read-only-store":             {likely: isLastInTransaction, oncePerServer: true},
	"reset-before-commit":         {likely: isOnlyErrorOrUserJob, forStripe: true},
	"race-one-worker": {
		RunKind: oracle.Race, inject: addSecondJob,
		needs: mayRaceAlone, likely: followsReadOrCalls, covered: claimsByWrite,
	},
	"disconnect-before-commit": {likely: followsCommittedWrite},
	"client-stops":             {RunKind: oracle.ClientStops, needs: consumesRecord, likely: consumesPolledRecord},
	"permanent-error":          {RunKind: oracle.NextJob, needs: isOnlyOfFirstJob},
}

// withPolicy returns a row of the fault table as `try` injects it, without a point.
func withPolicy(f planner.Fault) Planned {
	p := Planned{Fault: f, policy: policies[f.FaultID]}
	if p.RunKind == oracle.NextJob {
		p.Description += thenNextJob
	}
	return p
}

// appliesAt reports whether the fault can be injected into the job at a point.
func (p Planned) appliesAt(pl *Plan, at Point) bool {
	isAboutJob := p.RunKind != oracle.OneJob && p.RunKind != oracle.NoJob // changes the job's order or outcome
	if !p.IsOfTry() || pl.Job.IsStripeJob() && !p.forStripe || at.BeforeJob && isAboutJob {
		return false
	}
	return p.AppliesAt(&pl.Plan, at.Point) && p.needs.holdsAt(pl, at)
}

// Kinds returns the distinct fault kinds of `try`, such as "killed", in the order of the fault table.
func Kinds() (names []string) {
	for _, f := range planner.Faults {
		if !slices.Contains(names, f.Name) && f.IsOfTry() {
			names = append(names, f.Name)
		}
	}
	return names
}

// Table renders the fault table as Markdown, for the reference documentation.
func Table() string {
	table := "| kind | round | at | fault | typical bug |\n|---|---|---|---|---|\n"
	for _, row := range planner.Faults {
		f := withPolicy(row)
		round, _ := f.Position()
		when := strconv.Itoa(int(round))
		if round == planner.Extra {
			when = "`--all`"
		} else if f.covered != nil {
			when += " or `--all`"
		}
		if !f.IsOfSearch() {
			f.Description += " (only `try`)"
		} else if !f.IsOfTry() {
			f.Description += " (only a search)"
		}
		table += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", f.Name, when, f.At, f.Description, f.TypicalBug)
	}
	return table
}

// EndsWithFix reports whether fixing the bug removes the injection point for a fault kind. For example, once a program
// publishes its message after COMMIT, the COMMIT can no longer be delayed until the message is consumed.
func EndsWithFix(kind string) bool {
	return slices.ContainsFunc(planner.Faults, func(f planner.Fault) bool {
		return f.Name == kind && policies[f.FaultID].endsWithFix
	})
}
