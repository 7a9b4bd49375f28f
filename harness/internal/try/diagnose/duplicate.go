package diagnose

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
)

// duplicate describes a call or write that took effect more often than it should.
type duplicate struct {
	first, second *change
	// extra is the number of such changes beyond those in the baseline.
	extra int
	// resent is the request, webhook or message that arrived for work that was already begun, or nil.
	resent *history.Operation
	// overlaps is true if one attempt began while the other was held, so that the two were concurrent.
	overlaps bool
}

// findDuplicate returns the duplicated work behind the anomaly, or nil for any other kind of anomaly.
func (r *analysis) findDuplicate() *duplicate {
	relevant, usual := r.affecting(r.changes), len(r.affecting(r.expected))
	if !r.mayHaveDuplicate(relevant, usual) {
		return nil
	}
	p := &duplicate{extra: len(relevant) - usual, overlaps: r.overlaps()}
	// In a batch of emails, pair two with the same recipient. Prefer a pair with the fault between them.
	isSame := func(earlier, c *change) bool {
		if c.Call == nil || usual <= 1 {
			return true
		}
		return c.Command == earlier.Command && c.Call.Ref == earlier.Call.Ref
	}
	isAcrossFault := func(earlier, c *change) bool {
		return isSame(earlier, c) && r.precedesFault(earlier) && !r.precedesFault(c)
	}
	if p.first, p.second = lastPair(relevant, isAcrossFault); p.second == nil {
		p.first, p.second = lastPair(relevant, isSame)
	}
	if p.second == nil {
		return nil
	}
	p.resent = r.resentBefore(p)
	isFirstHeld := r.RunKind == oracle.AnyOrder && r.target == p.first.Operation
	if isFirstHeld && r.target.Kind == history.Query && r.wasDone() {
		// The first write was committed before the webhook arrived, so no lock would have helped.
		p.overlaps, p.resent = false, r.webhookServedBy(p.second.Operation)
	}
	return p
}

// mayHaveDuplicate reports whether a fault or a redelivery could have triggered a second attempt, and the anomaly is of
// a kind that a second attempt causes.
func (r *analysis) mayHaveDuplicate(relevant []*change, usual int) bool {
	hasCause := r.target != nil || r.History.Any(r.isRedelivery)
	mayIgnoreError := r.gotError() && r.target.Call == nil // a failed write explains other content better
	hasShape := r.anomaly.Shape == oracle.General || r.anomaly.Shape == oracle.Varies && !mayIgnoreError
	isMadeTwice := len(relevant) >= 2 && !r.anomaly.Expectation.Replays
	if !hasCause || !hasShape || !isMadeTwice {
		return false
	}
	if r.anomaly.Kind == oracle.Wrong {
		return len(relevant) > usual && r.RunKind == oracle.OneJob && r.addsUp(relevant)
	}
	return r.anomaly.Kind == oracle.Twice
}

// lastPair returns the last change that has a later match, and its first such match, or two nils.
func lastPair(changes []*change, match func(earlier, later *change) bool) (earlier, later *change) {
	for i, earlier := range slices.Backward(changes) {
		if later := first(changes[i+1:], func(c *change) bool { return match(earlier, c) }); later != nil {
			return earlier, later
		}
	}
	return nil, nil
}

// webhookServedBy returns the webhook delivery that the program was handling when it sent op, or nil.
func (r *analysis) webhookServedBy(op *history.Operation) *history.Operation {
	return last(planner.Deliveries(r.History), func(d *history.Operation) bool { return history.IsServing(op, d) })
}

// resentBefore returns the redelivered request or message that led to the duplicate p, or nil.
func (r *analysis) resentBefore(p *duplicate) *history.Operation {
	copies := items.Filter(r.History.Operations, func(op *history.Operation) bool {
		return op.Request.Sequence < p.second.Reply.Sequence && r.isRedelivery(op) && r.leadsTo(op, p)
	})
	// Prefer the request, since a duplicate message may be just its consequence.
	request := last(copies, func(op *history.Operation) bool { return op.Kind == history.PeerCall })
	resent := cmp.Or(request, last(copies, (*history.Operation).TakesJob))
	if resent != nil || r.RunKind != oracle.OneJob || r.target == nil {
		return resent
	}
	// A read from a stream does not show whether it returned a message.
	return last(r.History.Operations, func(op *history.Operation) bool {
		isBetween := r.target.ID < op.ID && op.ID < p.second.ID
		isBySameWorker := op.WorkerID == p.second.WorkerID
		popsJob := op.Pops && op.TakesJob()
		return popsJob && isBetween && isBySameWorker
	})
}

// leadsTo reports whether the receiver of the redelivery resent caused the duplicate p, either directly or by enqueuing
// a second job for another program.
func (r *analysis) leadsTo(resent *history.Operation, p *duplicate) bool {
	if resent.Kind != history.PeerCall {
		return r.programOf(resent) == r.programOf(p.second.Operation)
	}
	isInside := p.second.ID > resent.ID && p.second.Reply.Sequence < resent.Reply.Sequence
	if isInside || resent.To == r.programOf(p.second.Operation) {
		return true
	}
	savesSecondJob := func(c *change) bool {
		isForCopy := history.IsServing(c.Operation, resent) && c.ID < p.second.ID
		return isForCopy && countLike(c, r.changes) > countLike(c, r.expected)
	}
	return p.first.Worker == p.second.Worker && slices.ContainsFunc(r.changes, savesSecondJob)
}

// addsUp reports whether the last two writes in relevant are the same statement apart from their values, as with a
// repeated increment. It is false if the anomaly is about a service call.
func (r *analysis) addsUp(relevant []*change) bool {
	return r.anomaly.Call == nil && relevant[len(relevant)-1].Shape == relevant[len(relevant)-2].Shape
}

// isRedelivery reports whether op delivers a request, webhook or message that was already delivered.
func (r *analysis) isRedelivery(op *history.Operation) bool {
	isSame := func(other *history.Operation) bool {
		switch {
		case op.Webhook != nil:
			return other.Webhook != nil && other.Webhook.ID == op.Webhook.ID
		case op.Sending > 0:
			return other.Sending == op.Sending && other.Worker == op.Worker && other.Fault != history.PostponedFault
		}
		return other.To == op.To && other.Command == op.Command && other.TakesJob() == op.TakesJob()
	}
	usual := 1
	if op.Webhook == nil && op.Sending == 0 {
		isCallForJob := op.IsRouted() && op.MayChange() && !r.Restart.Any(isSame)
		if !op.TakesJob() && !isCallForJob {
			return false
		}
		withoutFault := r.Baseline
		if r.RunKind == oracle.Race {
			withoutFault = r.Two
		}
		usual = max(1, len(items.Filter(withoutFault.Operations, isSame)))
	}
	isEarlierCopy := func(other *history.Operation) bool { return other.ID <= op.ID && isSame(other) }
	return len(items.Filter(r.History.Operations, isEarlierCopy)) > usual
}

// ofTwoJobs reports whether two concurrent jobs each did the work once, although only one should have.
func (r *analysis) ofTwoJobs() bool {
	return r.RunKind == oracle.Race && r.duplicate.extra <= len(r.affecting(r.expected)) && len(r.Two.Workers) > 0
}

// needsKey reports whether a call was duplicated, and a stable idempotency key would have prevented that.
func (r *analysis) needsKey() bool {
	p := r.duplicate
	if p == nil || p.second.Call == nil {
		return false
	}
	if slices.Contains(r.Keyless, r.anomaly.Subject) || r.ofTwoJobs() || p.second.Verb == http.MethodPut {
		return false
	}
	key := p.first.Call.Key
	if key != "" {
		// If a duplicate request creates orders 1 and 2, the keys order-1 and order-2 differ but are correct. The bug
		// is the second order.
		return key != p.second.Call.Key && !r.followsExtraWrite()
	}
	return r.takesKeys() || r.wasInFlight() && !r.followsExtraWrite()
}

// followsExtraWrite reports whether a redelivered or concurrent attempt had already written an extra row or amount
// before it made the duplicate.
func (r *analysis) followsExtraWrite() bool {
	p := r.duplicate
	isEarlierExtra := func(c *change) bool { return c.ID < p.second.ID && r.isExtraWrite(c) }
	return (p.resent != nil || p.overlaps) && slices.ContainsFunc(slices.Concat(r.changes, r.logs), isEarlierExtra)
}

// isExtraWrite reports whether c writes a duplicate row or amount that may explain the anomaly. A second order explains
// a second charge, but a second page view does not. So a write of unknown significance explains a definite bug only if
// the duplicate call's idempotency key contains that row's id.
func (r *analysis) isExtraWrite(c *change) bool {
	return c.Call == nil && slices.ContainsFunc(r.Anomalies, func(anomaly oracle.Anomaly) bool {
		isExtra := anomaly.Kind == oracle.Twice && (anomaly.Field == compare.Whole || anomaly.Money)
		isInKey := slices.ContainsFunc(c.effects, r.duplicate.hasKeyFrom)
		mayExplain := !anomaly.IsQuestion() || r.anomaly.IsQuestion() || isInKey
		return isExtra && mayExplain && c.affects(anomaly)
	})
}

// hasKeyFrom reports whether the row's id appears in the second call's idempotency key but not in the first, as in
// refund-2 after refund-1. A random key may also contain a 2, so refund2 counts only if the keys are otherwise equal.
func (p *duplicate) hasKeyFrom(row history.Effect) bool {
	if row.ID == "" || p.first.Call == nil || p.second.Call == nil {
		return false
	}
	firstKey, key := p.first.Call.Key, p.second.Call.Key
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	spaced := func(text string) string { return " " + strings.Join(strings.FieldsFunc(text, isSeparator), " ") + " " }
	hasWord := func(key string) bool { return strings.Contains(spaced(key), spaced(row.ID)) }
	before, after, hasID := strings.Cut(key, row.ID)
	differsOnlyInID := hasID && key != firstKey && strings.HasPrefix(firstKey, before) &&
		strings.HasSuffix(firstKey, after)
	return hasWord(key) && !hasWord(firstKey) || differsOnlyInID
}

// takesKeys reports whether the service of the affected call is known to support idempotency keys.
func (r *analysis) takesKeys() bool {
	return !slices.Contains(slices.Concat(r.Keyless, r.WithoutKey, r.Known.UnknownKeys), r.anomaly.Subject)
}

// wasInFlight reports whether the fault occurred after the first call, but before the program could record it.
func (r *analysis) wasInFlight() bool {
	p := r.duplicate
	if p.overlaps || r.target == nil || r.target.WorkerID != p.first.WorkerID {
		return false
	}
	couldHaveFinished := r.step.Kind == "terminate" && r.target.Fault == "" && len(r.remaining()) <= 1
	isAtOtherCall := r.target.Kind == history.ServiceCall && r.target != p.first.Operation
	if couldHaveFinished || isAtOtherCall {
		return false
	}
	own := items.Filter(r.changes, r.isMadeBeforeFault)
	isLastChange := len(own) > 0 && own[len(own)-1] == p.first
	return isLastChange && (p.extra <= 1 || len(r.affecting(own)) == 1)
}

// isSequential reports whether one job's work was duplicated by a second attempt that began after the first ended.
func (r *analysis) isSequential() bool {
	return r.duplicate != nil && !r.duplicate.overlaps && !r.ofTwoJobs()
}

// doneMarker returns the baseline change that marks a write as done, if the write was duplicated because the fault
// prevented that change. Otherwise it returns nil.
//
// For example, a worker adds 49 to a ledger and is killed before it sets the order to paid. After the restart, it adds
// 49 again. The marker is the update of the order.
func (r *analysis) doneMarker() *change {
	repeatsWrite := r.isSequential() && r.duplicate.second.Call == nil && r.duplicate.resent == nil
	if !repeatsWrite {
		return nil
	}
	isFirstInterrupted := r.target != nil && r.target.WorkerID == r.duplicate.first.WorkerID
	if !isFirstInterrupted || r.retriesCommit() {
		return nil
	}
	// The marker is in a table that the second attempt reads.
	later := items.Filter(r.remaining(), func(c *change) bool {
		isPartOfFirst := slices.ContainsFunc(r.duplicate.first.statements, func(op *history.Operation) bool {
			return len(op.Writes) > 0 && op.Shape() == c.firstWrite().Shape()
		})
		return c.Call == nil && c.Shape != r.duplicate.first.Shape && !isPartOfFirst
	})
	isLookedAt := func(c *change) bool {
		return r.History.Any(func(op *history.Operation) bool {
			isBeforeRepeat := op.ID > r.target.ID && op.ID < r.duplicate.second.statements[0].ID
			looksAt := func(table string) bool { return table != r.anomaly.Table && op.Mentions(table) }
			return isBeforeRepeat && op.Verb != "insert" && slices.ContainsFunc(c.firstWrite().Writes, looksAt)
		})
	}
	return cmp.Or(last(later, isLookedAt), last(later, func(c *change) bool { return c.firstWrite().Verb != "insert" }))
}

// retriesCommit reports whether the program lost the reply to a write, and retried without first reading whether the
// write had succeeded.
func (r *analysis) retriesCommit() bool {
	p := r.duplicate
	hasLostReply := r.gotError() && r.target == p.first.Operation
	if !hasLostReply || p.second.WorkerID != r.target.WorkerID {
		return false
	}
	isResentSince := p.resent != nil && p.resent.ID >= r.target.ID
	isReadSince := func(c *change) bool {
		read := r.readBefore(p.second.statements[0], c.firstWrite().Writes...)
		return read != nil && read.ID > r.target.ID
	}
	return !isResentSince && !slices.ContainsFunc(r.remaining(), isReadSince)
}

// pair returns the duplicate operation and its original, in that order.
func (r *analysis) pair() []*history.Operation {
	return []*history.Operation{r.duplicate.second.statement(r.anomaly.Table), r.original()}
}

// original returns the call or write that was later duplicated.
func (r *analysis) original() *history.Operation { return r.duplicate.first.statement(r.anomaly.Table) }

// withKey returns the diagnosis of a duplicate call that a stable idempotency key would have prevented.
func (r *analysis) withKey() *Diagnosis {
	d := matched(r.pair()...).about(r.original())
	d.KeyName = r.Known.KeyNames[r.anomaly.Subject]
	return d
}
