package judge

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
)

// This file judges runs whose verdict depends on what a request or its reply means.

// requestName is the name under which the user says something about a route: /orders/#/pay:order.
func requestName(op *history.Operation, what string) string {
	return withoutIDs(op.Object) + ":" + what
}

// askInstead returns a judgement in which each finding and question depends on one question about a request.
func askInstead(j Judgement, name string, topic Topic, when string) Judgement {
	hasFinding := len(j.Findings()) > 0
	j.Differences = slices.Clone(j.Differences)
	for i, d := range j.Differences {
		if d.Fate() == Excused {
			continue
		}
		if !hasFinding {
			d.Implies = [2]Roles{{d.Name: Result}}
		}
		d.Name, d.Topic, d.Text = name, topic, when+", "+d.Text
		j.Differences[i] = d
	}
	return j
}

// judgeOtherStatus looks at a run that is not allowed if each status below 400 is a success. But a form that comes back
// with 200 in place of the 303 may be a refusal.
func (b *Model) judgeOtherStatus(run TestRun, asSuccess Judgement) Judgement {
	requests := b.requestsOf(run.History)
	for i, like := range b.counterparts(requests, b.requestsOf(b.Baseline)) {
		s := requests[i]
		if like == nil || len(s.copies) > 1 || s.told() != history.Acknowledged || like.told() != history.Acknowledged || s.status() == like.status() {
			continue
		}
		name := requestName(s.last(), fmt.Sprint(s.status()))
		role := b.Known.of("", name)
		if role == Result {
			continue
		}
		refused := run
		refused.History = run.History.Edit(func(op *history.Operation) {
			if op.ID == s.last().ID {
				op.StandsFor = http.StatusConflict
			}
		})
		switch asRefusal := b.judgeByEnds(refused); {
		case asRefusal.Doubt != "" || len(asRefusal.Findings()) > 0 || len(asRefusal.Open()) >= len(asSuccess.Open()) && len(asSuccess.Findings()) == 0:
		case role == Ignore:
			return asRefusal
		default:
			return askInstead(asSuccess, name, AboutStatus, fmt.Sprintf("%s gets %d instead of %d", s.last().Label(), s.status(), like.status()))
		}
	}
	return asSuccess
}

// judgeSwap judges a run in which a request has overtaken the one before it. Nothing says that they are webhooks, so
// their client may always wait for the first reply.
func (b *Model) judgeSwap(run TestRun) Judgement {
	requests := b.requestsOf(run.History)
	at := slices.IndexFunc(requests, func(s sending) bool { return s.copies[0].Fault == history.PostponedFault })
	if run.Test = AnyOrder; at < 0 {
		return b.judgeByEnds(run)
	}
	first := requests[at]
	name := requestName(first.last(), "order")
	role := b.Known.of("", name)
	if role == Result {
		return b.judgeByEnds(run)
	}
	var j Judgement
	switch {
	case role == Ignore:
		return b.compare(run, b.Baseline).Excusing(Ignored, func(Difference) bool { return true })
	case first.status() >= http.StatusBadRequest && first.status() < http.StatusInternalServerError:
		// No run can show the end without it, as its client would not go on.
		j = b.compare(run, b.Baseline).Excusing(RefusedSwap, func(d Difference) bool { return d.Kind != Twice })
	default:
		j = b.judgeByEnds(run)
	}
	return askInstead(j, name, AboutOrder, "if two "+first.last().Label()+" are swapped")
}

// Downtime is how long a program is down after it was killed at a call.
const Downtime = 15 * time.Minute

// lateFailure returns a request whose last copy has come only after a downtime, and has failed. It also returns the
// same request of the baseline. Both are nil if there is none.
func (b *Model) lateFailure(h history.History) (late, like *sending) {
	requests := b.requestsOf(h)
	for i, like := range b.counterparts(requests, b.requestsOf(b.Baseline)) {
		s := &requests[i]
		if like != nil && s.told() != history.Acknowledged && s.status() > 0 && s.status() != like.status() &&
			s.last().Request.Time-s.copies[0].Request.Time >= Downtime {
			return s, like
		}
	}
	return nil, nil
}

// judgeLateCopy judges a run in which the copy of a request has failed after a downtime. The copy may have a signature or
// a token that a real client would have made anew. If so, it also fails without any fault. But so does a request for a
// reservation that has expired. To know that, a program must look something up.
func (b *Model) judgeLateCopy(run TestRun, late, like *sending) Judgement {
	name := requestName(late.last(), "expires")
	role := b.Known.of("", name)
	if role == Result {
		return b.judgeByEnds(run)
	}
	experiment := b.lab(Experiment{Late: like.Nth})
	at := slices.IndexFunc(experiment.Operations, func(op *history.Operation) bool { return op.Sending == like.Nth && len(op.Names) == 0 })
	if at < 0 {
		return Judgement{Doubt: noExperiment}
	}
	old := experiment.Operations[at]
	if old.Meaning() != late.status() {
		return b.judgeByEnds(run)
	}
	looksUp := experiment.Any(func(op *history.Operation) bool {
		return op.Request.Sequence > old.Request.Sequence && op.Request.Sequence < old.Reply.Sequence && op.Kind != history.PeerCall
	})
	expired := run
	expired.Test = oldCopy
	j := b.compare(expired, b.Baseline)
	if looksUp && role != Ignore && len(j.Findings()) == 0 {
		j = askInstead(b.judgeByEnds(run), name, AboutExpiry, "after a downtime")
	}
	j.HasExpiredCopy = true
	j.NotTested = fmt.Sprintf("a new %s after a downtime: its old copy gets %s, as if it had expired. So it was also repeated at once",
		late.route(), late.last().StatusText())
	return j
}
