package oracle

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// This file judges runs whose verdict depends on how a real client behaves: reordered, unsent and late requests.

// requestName returns the key under `roles` in system.yaml that stores the user's answer about a route. For POST
// /orders/7/pay and what = "order", it is /orders/#/pay:order.
func requestName(op *history.Operation, what string) string {
	return history.WithoutIDs(op.Object) + ":" + what
}

// askInstead turns all findings and questions of j into one question for the user, such as whether two requests can
// arrive out of order. The answer is stored under the `roles` key name. The parameter request names the request that
// the question is about, if any.
func askInstead(j Judgement, name string, topic Topic, request string) Judgement {
	hasFinding := len(j.Findings()) > 0
	j.Anomalies, j.hypotheses = slices.Clone(j.Anomalies), nil
	for i, d := range j.Anomalies {
		if d.Rule != "" || d.IsConsequence {
			continue
		}
		if !hasFinding {
			d.Implies = [2]compare.Roles{{d.AnswerKey(): compare.Result}}
		}
		d.Name, d.Detail = name, conditional{topic, request, d.Detail}
		j.Anomalies[i] = d.AsQuestion(topic)
	}
	return j
}

// judgeSwap judges a run in which two requests were reordered. Unlike with webhooks, the real client may always wait
// for the first response, so anomalies are questions until the user has answered.
func (b *Model) judgeSwap(run JudgedRun, end *compare.FinalState) Judgement {
	requests := b.requestsOf(run.History)
	at := slices.IndexFunc(requests, func(s clientRequest) bool {
		return s.attempts[0].Fault == history.PostponedFault
	})
	if run.RunKind = AnyOrder; at < 0 {
		return b.judgeByOutcomes(run, end)
	}
	first := requests[at]
	name, label := requestName(first.last(), "order"), first.last().Label()
	switch role := b.roleOfName(name); {
	case role == compare.Result:
		return b.judgeByOutcomes(run, end)
	case role == compare.Ignore:
		return Judgement{
			NotTested: "two " + first.route() + " in the other order, as their client waits for each response",
		}
	case first.status()/100 == 4: // there is no fault-free equivalent, because the client would stop here
		return askInstead(b.compare(run, end, b.BaselineState, compare.Overtaken), name, AboutOrder, label)
	}
	return askInstead(b.judgeByOutcomes(run, end), name, AboutOrder, label)
}

// judgeStoppedClient judges a run whose client stopped before one of its requests. The programs may finish the job on
// their own. If they don't, only the user knows whether the earlier requests promised that.
func (b *Model) judgeStoppedClient(run JudgedRun, end *compare.FinalState) Judgement {
	requests := b.requestsOf(b.Baseline)
	at := slices.IndexFunc(requests, func(s clientRequest) bool { return s.attempts[0].Sending == run.Request })
	if at < 0 {
		return Judgement{Inconclusive: "the baseline lacks the request before which the client stops"}
	}
	name, route := requestName(requests[at].last(), "abandoned"), requests[at].route()
	j := b.compare(run, end, b.BaselineState, noObstacle)
	switch b.roleOfName(name) {
	case compare.Result:
		return j
	case compare.Ignore:
		return Judgement{NotTested: "a client that stops before " + route + ", as that request is optional"}
	}
	return askInstead(j, name, AboutAbandoned, route)
}

// lateFailure returns a request whose last retry came after the Downtime and failed, and its counterpart in the
// baseline. Both are nil if there is none.
func (b *Model) lateFailure(h history.History) (late, like *clientRequest) {
	requests := b.requestsOf(h)
	for i, like := range b.counterparts(requests, b.requestsOf(b.Baseline)) {
		s := &requests[i]
		hasFailed := !s.seemsDone() && s.status() > 0
		isLate := s.last().Request.Time-s.attempts[0].Request.Time >= history.Downtime
		hasOtherStatus := like != nil && s.status() != like.status()
		if hasFailed && isLate && hasOtherStatus {
			return s, like
		}
	}
	return nil, nil
}

// judgeLateRetry judges a run in which a retry failed after the Downtime.
//
// Suppose that the retry is 15 minutes late, and gets 401 because its signature has expired. A real client would sign
// it again, so that is not a bug. A calibration run confirms that a late duplicate gets 401 without a fault too. An
// expired reservation would look the same and may be a bug, but detecting one requires a lookup. So if the program
// makes a query or call before it responds, the user is asked.
func (b *Model) judgeLateRetry(run JudgedRun, end *compare.FinalState, late, like *clientRequest) Judgement {
	name := requestName(late.last(), "expires")
	role := b.roleOfName(name)
	if role == compare.Result {
		return b.judgeByOutcomes(run, end)
	}
	reference := b.calibrate(CalibrationRun{Late: like.Nth})
	isLateCopy := func(op *history.Operation) bool { return op.Sending == like.Nth && len(op.Names) == 0 }
	at := slices.IndexFunc(reference.Operations, isLateCopy)
	if at < 0 {
		return Judgement{Inconclusive: noCalibration}
	}
	old := reference.Operations[at]
	// A server with one thread waits for the held original, and handles that first. The copy then shows only how it
	// treats a duplicate.
	for _, op := range reference.Operations[:at] {
		isOriginal := op.WorkerID == old.WorkerID && op.Sending == old.Sending
		cameFirst := op.Status > 0 && op.Reply.Sequence < old.Reply.Sequence
		if isOriginal && cameFirst && op.EffectiveStatus() != late.status() {
			return b.judgeByOutcomes(run, end)
		}
	}
	if old.EffectiveStatus() != late.status() {
		return b.judgeByOutcomes(run, end)
	}
	looksUp := reference.Any(func(op *history.Operation) bool {
		isBeforeReply := op.Request.Sequence > old.Request.Sequence && op.Request.Sequence < old.Reply.Sequence
		return isBeforeReply && op.Kind != history.PeerCall
	})
	j := b.compare(run, end, b.BaselineState, compare.ExpiredRetry)
	if looksUp && role != compare.Ignore && len(j.Findings()) == 0 {
		j = askInstead(b.judgeByOutcomes(run, end), name, AboutExpiry, "")
	}
	j.HasExpiredRetry = true
	j.NotTested = fmt.Sprintf(
		"a new %s after a downtime: the late retry gets %s, as if it had expired. So it was also retried at once",
		late.route(),
		late.last().StatusText(),
	)
	return j
}
