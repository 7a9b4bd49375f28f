package oracle

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// This file groups a run's anomalies by root cause. Suppose that a worker is killed after setting an order to
// `charging`, and nothing resumes the order. A charge, an email and a ledger row are missing, and the state is wrong.
// Only the stuck order is reported, with the highest severity among them.

// cause looks for one kind of root cause. It returns the index of that finding in comparison.found, or -1, and a
// predicate that selects the anomalies which the finding explains.
type cause func(*comparison) (at int, explains func(entry) bool)

// causes lists the functions that look for a run's root cause, in the order in which they are tried. An anomaly that an
// earlier cause explains can't be a root cause itself.
var causes = []cause{
	(*comparison).failedStart,
	(*comparison).failedJob,
	(*comparison).stuckJob,
	(*comparison).unearnedCharge,
}

// explain sets IsConsequence on each anomaly that a root cause explains, and raises the cause's severity to match.
func (c *comparison) explain() {
	for _, find := range causes {
		at, explains := find(c)
		for i, e := range c.found {
			if at >= 0 && i != at && !e.IsConsequence && explains(e) {
				c.found[i].IsConsequence, c.found[at].Severity = true, min(c.found[at].Severity, e.Severity)
			}
		}
	}
	c.markSecondWinner()
	c.leadWithStoredMoney()
	c.leadWithWinner()
}

// leadWithStoredMoney raises a wrong amount of stored money to the severity of a headline about an email, or about
// another call that moves no money. The amount then wins the tie: see Anomaly.precedence. A run with a wrong charge is
// left alone, because stored totals only mirror that charge.
func (c *comparison) leadWithStoredMoney() {
	headline := c.worst(func(entry) bool { return true })
	if headline < 0 || c.found[headline].Call == nil || c.found[headline].Severity != classify.External {
		return
	}
	if at := c.worst(func(e entry) bool { return e.Money && (e.IsStoredMoney || c.isPaidFromBalance(e)) }); at >= 0 {
		c.found[at].Severity, c.found[at].IsStoredMoney = classify.External, true
	}
}

// isPaidFromBalance reports whether e is a missing record whose amount the run took from a balance, such as a voucher.
// The balance then has its expected value, so only this record shows that money is gone.
func (c *comparison) isPaidFromBalance(e entry) bool {
	if e.d.Got != nil || !e.d.Want.IsRecord() {
		return false
	}
	for _, account := range c.Own() {
		for _, balance := range c.AmountFields(account) {
			isDebited := func(name string) bool {
				return classify.IsSameAmount(c.AmountIn(e.d.Want, name), -account.Delta(balance))
			}
			if c.Of(account, balance).IsStoredMoney && slices.ContainsFunc(e.d.Want.Fields(), isDebited) {
				return true
			}
		}
	}
	return false
}

// leadWithWinner raises the severity of the anomaly that shows which of two concurrent jobs won, such as an order's
// status, so that it is reported first. If a customer was charged and got nothing, only an HTTP status is raised.
func (c *comparison) leadWithWinner() {
	hasUnearned := c.has(func(e entry) bool { return e.d.Check == compare.Unearned })
	at := c.worst(func(e entry) bool { return e.IsCause && (!hasUnearned || e.d.Field == compare.StatusField) })
	if at >= 0 {
		c.found[at].Severity = c.found[c.worst(func(entry) bool { return true })].Severity
	}
}

// worst returns the index of the most severe matching finding that is not a consequence of another, or -1.
func (c *comparison) worst(match func(entry) bool) int {
	at := -1
	for i, e := range c.found {
		if e.IsConsequence || e.IsQuestion() || !match(e) {
			continue
		}
		if at < 0 || Compare(e.Anomaly, c.found[at].Anomaly) < 0 {
			at = i
		}
	}
	return at
}

// failedStart finds a program that no longer starts, which explains all missing work. It does not apply if the fault
// hit a different program: the missing work may then be the cause.
func (c *comparison) failedStart() (int, func(entry) bool) {
	faults := c.History.Faults()
	at := c.worst(func(e entry) bool {
		return e.Kind == WontStart && (len(faults) == 0 || faults[0].Worker == e.Subject)
	})
	return at, func(e entry) bool { return e.incomplete }
}

// failedJob finds a job that stopped in a failure state or a dead-letter queue, and is known to be lost there.
func (c *comparison) failedJob() (int, func(entry) bool) {
	at, stop := c.findStop()
	if at < 0 || stop.IsQuestion() {
		return -1, nil
	}
	stop.IsInternal = false // it now tells of the missing work
	c.found[at] = stop
	return at, func(e entry) bool {
		mayFollow := e.incomplete || e.IsQuestion() || e.isNew
		return mayFollow && e.Shape != Discarded && e.d.FollowsFrom(stop.d)
	}
}

// stuckJob finds a job left in an intermediate state, which explains missing work. If the job has a client, missing
// calls are still reported separately, because the client relies on them.
func (c *comparison) stuckJob() (int, func(entry) bool) {
	isStuck := func(e entry) bool { return e.Kind == Stuck && !e.IsQuestion() && e.Shape != Hangs }
	at := c.worst(func(e entry) bool { return isStuck(e) && !e.IsInternal })
	return at, func(e entry) bool {
		if e.d.Check == compare.Unearned {
			// If the card is charged and the order stays `paying`, the order may still be finished, so the charge is
			// reported as part of the stuck job. But nobody will retry if the buyer paid on the payment page, or if a
			// client submitted the job and it is still in its initial state.
			hasLeft := len(c.Replies) > 0 && c.found[at].Shape != Midway
			return !hasLeft && !e.d.Charge.Call.Call.ByBuyer
		}
		isPromised := len(c.Replies) > 0 && e.Call != nil
		isMissingWork := e.incomplete && !isStuck(e) && !isPromised
		return e.Shape == Blocks || isMissingWork
	}
}

// unearnedCharge finds a charge for which the customer got nothing, such as a payment without an order. It returns that
// finding's index, or -1, and a predicate for the anomalies about the same missing data.
func (c *comparison) unearnedCharge() (int, func(entry) bool) {
	at := c.worst(func(e entry) bool { return e.d.Check == compare.Unearned })
	return at, func(e entry) bool { return e.Subject == c.found[at].Subject && e.Field == c.found[at].Field }
}

// markSecondWinner handles a race in which both clients get a success, although each serial order rejects one. That is
// the headline, as it is wrong whatever the other differences mean. Only a charge comes before it, and then says so
// too.
func (c *comparison) markSecondWinner() {
	isRefused := func(reply *compare.Entity) bool { return c.ClientOutcome(reply) == history.Refused }
	refusal := firstOf(c.Expected.Replies, isRefused)
	if c.run.RunKind != Race || refusal == nil || slices.ContainsFunc(c.Replies, isRefused) {
		return
	}
	for i, e := range c.found {
		if e.Kind == Twice && e.d.Field == compare.StatusField {
			c.found[i].IsCause, c.found[i].IsNoRepeat = true, true
		}
		c.found[i].markBothSucceed(refusal.Last())
	}
}

// markBothSucceed marks a call that both jobs made although one job should have been rejected. If two expenses are paid
// from a budget that covers one, nobody is paid twice, so the headline must not say TWICE.
func (e *entry) markBothSucceed(refusal *history.Operation) {
	if e.Call == nil || e.Kind != Twice || e.IsQuestion() {
		return
	}
	e.IsNoRepeat = true
	e.Detail = bothSucceed{e.Detail, refusal.StatusText()}
}

// findStop finds the anomaly that shows where a job stopped, such as the state `failed` or a dead-letter table. It
// returns its index, or -1, and a reclassified copy.
//
// The job counts as failed if it looks as it does after a permanent error. That is a finding if the call took effect
// anyway, or if a single transient error was the cause. Otherwise the job is parked, and the user is asked whether
// somebody handles such jobs.
func (c *comparison) findStop() (int, entry) {
	at := c.findNewState()
	if at < 0 && c.has(isLacking) && !c.looksDone() {
		at = c.findOtherTrace()
	}
	if at < 0 || c.run.RunKind == Interleaving {
		return -1, entry{}
	}
	e := c.asParked(c.found[at])
	call, refused := c.callAtFault(), &compare.FinalState{}
	if call != nil {
		refused = c.finalStateOf(CalibrationRun{Refuse: call.Group})
	}
	got := e.d.Got
	isLikeGot := func(f *compare.Entity) bool {
		return e.Field == compare.Whole || c.LastValue(f, e.Field) == c.LastValue(got, e.Field)
	}
	looksRefused := got.Final()[history.DeadField] != "" || slices.ContainsFunc(refused.Remaining(e.Subject), isLikeGot)
	isDone := call != nil && countNew(c.FinalState, call.Group) > countNew(refused, call.Group)
	lacksWork := c.has(isLacking) || c.run.RunKind == StoredError
	inOutage := slices.ContainsFunc(c.History.Steps, func(s history.Step) bool { return s.Kind == "outage" })
	givesUpEarly := lacksWork && !inOutage && (looksRefused || c.run.DefiniteError)
	switch {
	case c.Known.Of(got.Place, e.Name) != "":
		e.IsDeclared = true
		e.rate(classify.Result)
	case looksRefused && isDone, givesUpEarly:
		e.Kind, e.Shape = Lost, Failed
		if e.rate(classify.Result); call != nil {
			e.Detail = failedJob{call: refToCall(call), count: countNew(c.FinalState, call.Group), state: e.Detail}
			e.Money = c.HasAmount(call)
			e.Severity = min(e.Severity, c.severityOfEntity(call))
		}
	}
	return at, e
}

// asParked turns an anomaly into the question whether a job may stop in that state.
func (c *comparison) asParked(e entry) entry {
	got := e.d.Got
	e.Anomaly = e.AsQuestion(AboutParking)
	e.Kind, e.incomplete, e.Name = Stuck, false, c.ParkingOf(e.d)
	e.Field = cmp.Or(e.Field, c.newWordIn(got))
	if e.Field != compare.Whole {
		e.Detail = valueOf(got, e.Field)
	}
	e.Expectation = c.expect(nil, got, e.Field) // parking the job in another state is a valid fix too
	return e
}

// isLacking reports whether e is a finding about a missing result or an unfinished job.
func isLacking(e entry) bool { return e.incomplete && !e.IsQuestion() }

// hasWord reports whether the final value of a field could be the name of a state, such as "failed".
func (b *Model) hasWord(f *compare.Entity, name string) bool {
	return !b.IsGenerated(f.Group, name) && compare.IsWord(f.Final()[name])
}

// newWordIn returns a field of the queue entry got that changed to a state name which the entry never has in the
// expected run. It returns "" if there is none.
func (c *comparison) newWordIn(got *compare.Entity) string {
	want := firstOf(c.Expected.Groups[got.Group], (*compare.Entity).IsTransient)
	for _, name := range got.Changed() {
		if want != nil && c.hasWord(got, name) && !c.GoesThrough(want, got, name) {
			return name
		}
	}
	return ""
}

// isNewEnd reports whether an anomaly involves a value, table or key that a completed job never leaves.
//
// Suppose that a client gets 400, so the order is expected to stay `open`, but it is `paid`. The baseline also ends
// with `paid`, so this job is partly done rather than stopped in a special state.
func (c *comparison) isNewEnd(e entry) bool {
	isUsualEnd := func(f *compare.Entity) bool {
		isSameRecord := e.Field != compare.Whole && f.ID == e.d.Got.ID
		return isSameRecord && c.LastValue(f, e.Field) == c.LastValue(e.d.Got, e.Field)
	}
	return e.isNew && !e.IsConsequence && !slices.ContainsFunc(c.BaselineState.Groups[e.Subject], isUsualEnd)
}

// findNewState returns the index of an anomaly that is an unexpected job state or a dead-lettered message, or -1.
func (c *comparison) findNewState() int {
	best := -1
	for i, e := range c.found {
		if !c.isNewEnd(e) {
			continue
		}
		isDead := e.Field == compare.Whole && e.d.Got.Final()[history.DeadField] != ""
		isState := c.IsState(e.Subject, e.Field) && !c.IsGenerated(e.Subject, e.Field) && e.d.Got.Final()[e.Field] != ""
		// If both orders.status and attempts.status end as `failed`, the row with more updates is probably the job
		// itself, and the other one only logs an attempt.
		if (isDead || isState) && (best < 0 || len(e.d.Got.States) > len(c.found[best].d.Got.States)) {
			best = i
		}
	}
	return best
}

// looksDone reports whether the job has a state column, and no state column stopped short of its final value.
func (c *comparison) looksDone() bool {
	hasState := slices.ContainsFunc(c.Expected.Own(), func(f *compare.Entity) bool {
		return slices.ContainsFunc(f.Changed(), func(name string) bool { return c.IsState(f.Group, name) })
	})
	return hasState && !c.has(func(e entry) bool { return e.incomplete && c.IsState(e.Subject, e.Field) })
}

// findOtherTrace looks for a sign of where a job stopped when no state column shows it. It returns an index in c.found,
// or -1. It prefers an unexpected value such as "failed" in a row that the job inserted, then such a value in the job's
// queue entry, then an unexpected table, key or value in the job's own row.
func (c *comparison) findOtherTrace() int {
	mayBeJob := func(e entry) bool { return c.IsJobSource(e.Subject) || c.Added == nil }
	isWordInNewRow := func(e entry) bool {
		isInNewRow := c.isNewEnd(e) && e.d.Field != compare.Whole && e.d.Want.Added
		return isInNewRow && c.hasWord(e.d.Want, e.Field) && c.hasWord(e.d.Got, e.Field)
	}
	isWordInQueue := func(e entry) bool {
		isLeftOver := e.d.Want == nil && e.incomplete
		return isLeftOver && mayBeJob(e) && c.newWordIn(e.d.Got) != ""
	}
	isOtherwiseNew := func(e entry) bool {
		isNewQuestion := e.isNew && e.IsQuestion()
		return isNewQuestion && (e.Field == compare.Whole || mayBeJob(e))
	}
	for _, isTrace := range []func(entry) bool{isWordInNewRow, isWordInQueue, isOtherwiseNew} {
		if at := slices.IndexFunc(c.found, isTrace); at >= 0 {
			return at
		}
	}
	return -1
}

// callAtFault returns the baseline's counterpart of the call that the fault hit, or else the baseline's first call. It
// returns nil if the baseline makes no calls.
func (c *comparison) callAtFault() *compare.Entity {
	calls, faults := c.callsOf(c.BaselineState), c.History.Faults()
	if len(calls) == 0 {
		return nil
	}
	first := slices.MinFunc(calls, func(a, b *compare.Entity) int { return a.Call.ID - b.Call.ID })
	wasHit := func(r *compare.Entity) bool { return len(faults) > 0 && faults[0].Has(r.Group) }
	return cmp.Or(firstOf(calls, wasHit), first)
}
