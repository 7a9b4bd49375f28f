package diagnose

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// loss describes work that is missing after a crash or an error.
type loss struct {
	reaction reaction
	// done is the program's last change before the fault, and missing is the baseline change that should have followed
	// it. Either may be nil.
	done, missing *change
	// evidence is the operation that shows the reaction, such as an ack after an error. It may be nil.
	evidence *history.Operation
}

// reaction classifies what a program did after the fault.
type reaction int

const (
	stops        reaction = iota // ends the attempt: it crashed, or propagated the error
	waits                        // blocks forever
	continues                    // proceeds as if the operation had succeeded
	givesUp                      // records or responds that the job failed
	handles                      // handles the error in another way, which may be correct
	isRefused                    // retries a call, which the server refuses because it is already done
	staysOffline                 // keeps running without reconnecting to the broker
)

// mayHaveLoss reports whether a crash or an error was injected into a program, and nothing more specific than lost work
// explains the anomaly.
func (r *analysis) mayHaveLoss() bool {
	switch {
	case r.target == nil, r.wasHeld(), r.target.Fault == history.PostponedFault, r.target.Sending > 0:
		return false
	case r.anomaly.Kind == oracle.WontStart, r.anomaly.Kind == oracle.Twice && r.anomaly.Expectation.Count > 0:
		return false
	case r.anomaly.Shape == oracle.Elsewhere, r.RunKind == oracle.BuyerLeaves:
		return false
	}
	return !r.refusesInOutage() && !r.leavesLock()
}

// findLoss determines which work is missing and how the program reacted. It returns nil if no work was lost.
func (r *analysis) findLoss() *loss {
	if !r.mayHaveLoss() {
		return nil
	}
	l, remaining := &loss{}, r.remaining()
	l.done = last(r.changes, func(c *change) bool {
		isDoneBefore := c.WorkerID == r.target.WorkerID && r.precedesFault(c) && r.isOfAttempt(c)
		return isDoneBefore && (c.Call == nil || !r.isStuckWithoutRetry())
	})
	if r.anomaly.Shape == oracle.Refused && r.anomaly.Call != nil && r.target.Kind == history.ServiceCall {
		// The call remains even if the writes around the failed one are made atomic.
		l.done = cmp.Or(last(r.affecting(r.changes), r.isMadeBeforeFault), l.done)
	}
	isMissing := func(c *change) bool {
		return countLike(c, r.changes) < countLike(c, r.expected)*r.jobs() ||
			!slices.ContainsFunc(r.changes, c.isMadeBy)
	}
	missing := items.Filter(remaining, isMissing)
	if len(missing) > 0 {
		l.missing = append(r.affecting(missing), missing...)[0]
	}
	if r.anomaly.Shape == oracle.Refused && !slices.ContainsFunc(remaining, r.lacks) { // refused, yet complete
		l.missing = nil
	}
	lacksNoWork := len(missing) == 0 && !r.anomaly.Money
	switch {
	case r.refusedRetry() != nil:
		l.reaction, l.evidence = isRefused, r.refusedRetry()
	case r.neverReconnects():
		l.reaction = staysOffline
	case r.step.Kind == "blackhole" && !r.TimedOut:
		l.reaction = waits
	case r.gotError() && (!r.hasRecovered() || r.anomaly.Shape == oracle.Undone):
		l.reaction, l.evidence = r.reactionToError(remaining)
	case r.anomaly.Shape == oracle.Failed:
		l.reaction = givesUp
	case r.anomaly.Topic == oracle.AboutParking:
		l.reaction = handles
	case r.anomaly.Kind == oracle.Wrong && (lacksNoWork || r.gotError()):
		return nil // all the work was done, but with a different result
	}
	return l
}

// lacks reports whether the run is missing a baseline change that the job needs. For example, an order still counts as
// complete if the restarted worker only omits a flag for statistics.
func (r *analysis) lacks(usual *change) bool {
	if slices.ContainsFunc(r.changes, usual.isMadeBy) {
		return false
	}
	return usual.Call != nil || len(usual.effects) == 0 || slices.ContainsFunc(usual.effects, r.changesResult)
}

// changesResult reports whether an effect inserts, deletes or updates data that counts as a result of the job, as
// opposed to bookkeeping.
func (r *analysis) changesResult(e history.Effect) bool {
	group := oracle.GroupOf(e)
	if e.Kind != history.RowEffect || e.Before == nil || e.After == nil {
		return r.IsResult(group, compare.Whole)
	}
	isResult := func(column string) bool { return r.IsResult(group, column) }
	return slices.ContainsFunc(changedColumns(e), isResult)
}

func (r *analysis) jobs() int {
	if r.RunKind == oracle.Race {
		return 2
	}
	return 1
}

// countLike counts the changes in all that run the same statements on the same tables as c.
func countLike(c *change, all []*change) int {
	return len(items.Filter(all, func(other *change) bool {
		return other.To == c.To && slices.EqualFunc(other.statements, c.statements, func(a, b *history.Operation) bool {
			return a.Command == b.Command || a.Call != nil && slices.Equal(a.Names, b.Names)
		})
	}))
}

func (c *change) hasShapeOf(other *change) bool { return c.Shape == other.Shape }

// sharesWrite reports whether two changes have a statement or a call in common, apart from a COMMIT.
func (c *change) sharesWrite(other *change) bool {
	return c.hasShapeOf(other) || slices.ContainsFunc(c.statements, func(op *history.Operation) bool {
		isSame := func(like *history.Operation) bool { return op.Shape() == like.Shape() }
		return len(op.Writes) > 0 && slices.ContainsFunc(other.statements, isSame)
	})
}

// isMadeBy reports whether other makes the step c of the baseline, such as marking the job as sent. It compares states,
// not the SQL or other columns: after an ignored error, the id from the response is missing.
func (c *change) isMadeBy(other *change) bool {
	agrees := c.sharesWrite(other)
	for _, own := range other.effects {
		for _, usual := range items.Filter(c.effects, func(e history.Effect) bool { return isSameRow(e, own) }) {
			states := items.Filter(changedColumns(usual), func(column string) bool { return isState(usual, column) })
			for _, column := range states {
				if valueIn(own.After, column) != valueIn(usual.After, column) {
					return false
				}
				agrees = true
			}
		}
	}
	return agrees
}

// isState reports whether an effect updates a column to a word or a flag, such as sent.
func isState(e history.Effect, column string) bool {
	row, _ := e.After.(map[string]any)
	return e.Before != nil && row[column] != nil && compare.IsWord(valueIn(row, column))
}

// setsOtherStateThan reports whether c moves a row to another state than step does, such as review instead of paid.
func (c *change) setsOtherStateThan(step *change) bool {
	return slices.ContainsFunc(c.effects, func(own history.Effect) bool {
		return slices.ContainsFunc(step.effects, func(usual history.Effect) bool {
			return isSameRow(own, usual) && slices.ContainsFunc(changedColumns(own), func(column string) bool {
				areStates := isState(own, column) && isState(usual, column) && changesColumn(usual, column)
				return areStates && valueIn(own.Before, column) == valueIn(usual.Before, column) &&
					valueIn(own.After, column) != valueIn(usual.After, column)
			})
		})
	})
}

// updatesRowOf reports whether c changes a row that step changes too.
func (c *change) updatesRowOf(step *change) bool {
	return slices.ContainsFunc(c.effects, func(own history.Effect) bool {
		return own.Before != nil &&
			slices.ContainsFunc(step.effects, func(e history.Effect) bool { return isSameRow(e, own) })
	})
}

// isNeverRetried reports whether the faulted operation returned an error and was never retried.
func (r *analysis) isNeverRetried() bool {
	return r.gotError() && !r.History.Any(r.isRetry)
}

// isStuckWithoutRetry reports whether the job is stuck and the failed operation was never retried.
func (r *analysis) isStuckWithoutRetry() bool {
	return r.isNeverRetried() && r.anomaly.Kind == oracle.Stuck
}

// isRetry reports whether op follows the faulted operation and sends the same command to the same server.
func (r *analysis) isRetry(op *history.Operation) bool {
	return op.ID > r.target.ID && op.To == r.target.To && op.Command == r.target.Command
}

// isOfAttempt reports whether c belongs to the interrupted attempt, rather than to the program's startup or to an
// earlier request.
func (r *analysis) isOfAttempt(c *change) bool {
	request := last(r.History.Operations, func(op *history.Operation) bool {
		isOpen := !op.Replied() || op.Reply.Sequence > r.target.Request.Sequence
		return op.ID < r.target.ID && r.isRequestToTarget(op) && isOpen
	})
	if request != nil {
		return c.ID > request.ID
	}
	if r.Seeded || c.TakesJob() || c.Call != nil {
		return true
	}
	atStart := planner.ChangesOf(r.Start, planner.Heartbeats{})
	return !slices.ContainsFunc(atStart, func(other planner.Change) bool { return other.Shape == c.Shape })
}

// hasRecovered reports whether a retry of the failed operation succeeded.
func (r *analysis) hasRecovered() bool {
	usual := first(r.expected, func(c *change) bool {
		return slices.ContainsFunc(c.statements, func(op *history.Operation) bool { return op.ID == r.Point })
	})
	if usual == nil { // a read, or a call to another program
		succeeds := func(op *history.Operation) bool { return r.isRetry(op) && op.Replied() && op.Fault == "" }
		return r.History.Any(succeeds)
	}
	isLike := func(c *change) bool {
		isRefusedCall := c.Call != nil && c.Call.Status >= http.StatusBadRequest
		// A periodic charge, such as an hourly rent, may look like the order's charge, but is not a retry of it.
		hasSameOrigin := r.Heartbeats.Has(c.Operation) == r.Heartbeats.Has(usual.Operation)
		isSameChange := usual.isMadeBy(c) && countLike(usual, []*change{c}) > 0
		hasSucceeded := c.Fault == "" && !isRefusedCall
		return isSameChange && hasSameOrigin && hasSucceeded
	}
	return len(items.Filter(r.changes, isLike)) >= len(items.Filter(r.expected, isLike))*r.jobs()
}

// reactionToError classifies what the program did after the injected error, and returns the operation that shows it.
func (r *analysis) reactionToError(remaining []*change) (reaction, *history.Operation) {
	request := r.openRequest()
	later := items.Filter(r.changes, func(c *change) bool {
		isLater := c.WorkerID == r.target.WorkerID && c.ID > r.target.ID
		isWork := isLater && !c.TakesJob() && !r.Heartbeats.Has(c.Operation)
		return isWork && (request == nil || c.Reply.Sequence < request.Reply.Sequence)
	})
	unusual := first(later, func(c *change) bool { return !r.isExpected(c) })
	next := first(later, func(c *change) bool {
		return slices.ContainsFunc(remaining, func(step *change) bool {
			isRetry := step.ID == r.Point && c.sharesWrite(step)
			return !isRetry && r.isProgress(step) && step.isMadeBy(c)
		})
	})
	noted := first(later, func(c *change) bool { return slices.ContainsFunc(remaining, c.setsOtherStateThan) })
	switch {
	case r.anomaly.Shape == oracle.Failed || r.anomaly.Shape == oracle.Undone || r.anomaly.Topic == oracle.AboutParking:
		write := last(later, func(c *change) bool { return c.affects(r.anomaly) })
		return givesUp, cmp.Or(write, unusual).statement(r.anomaly.Table)
	case unusual != nil && unusual.Handling == history.Publishes: // a dead letter
		return givesUp, unusual.Operation
	case unusual != nil && unusual.Call != nil && strings.Contains(r.anomaly.Name, ":instead-of-"):
		return handles, unusual.Operation
	case request != nil && !succeeded(request) && request.EffectiveStatus() < http.StatusInternalServerError:
		return givesUp, request
	case noted != nil:
		return handles, noted.firstWrite()
	case request != nil && succeeded(request):
		return continues, request
	case request == nil && next != nil && isQueueScript(next.Operation):
		return handles, next.Operation // a queue library's script looks the same whether it completes or fails the job
	case request == nil && next != nil:
		return continues, next.firstWrite()
	case unusual != nil && slices.ContainsFunc(items.Filter(remaining, r.isProgress), unusual.updatesRowOf):
		// It has noticed the error.
		return handles, unusual.firstWrite()
	}
	return stops, nil
}

// isQueueScript reports whether op is a script of a job queue library, such as BullMQ.
func isQueueScript(op *history.Operation) bool {
	return op.Kind == history.Query && op.Story != "" && op.Handling == ""
}

// isProgress reports whether a change advances the job, as opposed to a counter that is updated in any case.
func (r *analysis) isProgress(c *change) bool {
	advances := func(e history.Effect) bool {
		setsState := slices.ContainsFunc(changedColumns(e), func(column string) bool { return isState(e, column) })
		return e.After == nil || setsState || r.changesResult(e)
	}
	return c.Kind != history.Query || c.Handling != "" || len(c.effects) == 0 ||
		slices.ContainsFunc(c.effects, advances)
}

// refusedRetry returns a call or write that the server refused because it had already executed the same one, or nil.
func (r *analysis) refusedRetry() *history.Operation {
	for _, request := range r.History.ClientRequests(func(history.WorkerID) bool { return true }) {
		if refused := r.History.RejectedRetry(request); refused != nil {
			return refused
		}
	}
	return first(r.History.Operations, func(op *history.Operation) bool { return r.originalOf(op) != nil })
}

// originalOf returns the earlier, successful call of which op is a refused retry, or nil.
func (r *analysis) originalOf(op *history.Operation) *history.Operation {
	isBadRequest := op.Call != nil && op.Call.Status == http.StatusBadRequest
	if !isBadRequest || op.Fault != "" || op.Call.Conflict {
		return nil
	}
	return first(r.History.Operations, func(earlier *history.Operation) bool {
		hasSucceeded := earlier.ID < op.ID && earlier.Call != nil && earlier.Call.Accepted
		return hasSucceeded && earlier.Command == op.Command && earlier.Call.Body == op.Call.Body
	})
}

// reacts reports whether work is missing and the program reacted to the fault in the given way.
func (r *analysis) reacts(with reaction) bool { return r.loss != nil && r.loss.reaction == with }

// isHalfDone reports whether the program stopped after one change and before the next.
func (r *analysis) isHalfDone() bool {
	return r.reacts(stops) && r.loss.done != nil && r.loss.missing != nil
}

// isOneStore reports whether one transaction could contain both done, a change of this run, and next, a later change of
// the baseline. That requires the same store, and no external call between them.
func (r *analysis) isOneStore(done, next *change) bool {
	isCallBetween := func(op *history.Operation) bool {
		isBetween := op.Worker == next.Worker && op.ID >= r.Point && op.ID < next.ID
		return isBetween && op.Kind != history.Query && op.MayChange()
	}
	isInSameStore := done.Kind == history.Query && done.To == next.To && done.Handling == ""
	return isInSameStore && !r.Baseline.Any(isCallBetween)
}
