package oracle

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// This file judges interleavings of two jobs, such as a payment and a cancellation. The final state must match some
// serial order of their individual requests and background tasks. A rejected request may count as never sent.

// Serial describes how the outcome of one serial order differs from that of a failed Interleaving.
type Serial struct {
	Order CalibrationRun
	// Details lists up to three expected values that the interleaving lacks. It is empty for an outcome that is valid
	// but was never observed.
	Details []Detail
	// Expectation holds for the serial order but not for the interleaving. If only a response differs, its Group is
	// empty, and Outcomes lists the expected outcome of each request of Client.
	Expectation Expectation
	Client      string
	Outcomes    []string
}

// serialSamples returns the samples of a serial order of two jobs, before any calibration of that order.
func (b *Model) serialSamples(order CalibrationRun) compare.Samples {
	s, rival := b.Samples, b.rivals[order.With]
	s.Baseline = b.calibrate(order)
	s.Later, s.Renumbered, s.Two, s.Refusal = s.Baseline, history.History{}, history.History{}, history.History{}
	s.Job, s.Senders = s.Job+" "+rival.Job, slices.Concat(s.Senders, rival.Senders)
	return s
}

// seemsSerial guesses whether an interleaving of two jobs is valid. It needs only their serial orders, because it takes
// the generated values from each job's own calibration.
func (b *Model) seemsSerial(run JudgedRun) bool {
	one, other := run.Orders[0], run.Orders[1]
	key := "solos " + one.String() + other.String()
	pair := b.cached(key)
	if pair == nil {
		s := b.serialSamples(one)
		s.Other, s.Solos = new(b.serialSamples(other)), &[2]compare.Solo{b.Solo(), b.rivals[one.With].Solo}
		if !hasResult(s.Baseline) || !hasResult(s.Other.Baseline) {
			return false
		}
		pair = b.learnAgain(key, s)
	}
	return pair.judgeOrders(run).isClean()
}

// ofPair returns the model for two jobs, calibrated on both serial orders. It returns nil if a sample is unavailable.
func (b *Model) ofPair(one, other CalibrationRun) *Model {
	key := one.String() + other.String()
	if known := b.cached(key); known != nil {
		return known
	}
	samples := b.serialSamples(one)
	samples.Other = new(b.serialSamples(other)) // requested early, for seemsSerial
	complete := func(s *compare.Samples, order CalibrationRun) bool {
		later, renumbered := order, order
		later.Later, renumbered.Renumbered = true, true
		s.Later, s.Renumbered = b.calibrate(later), b.calibrate(renumbered)
		return hasResult(s.Baseline) && hasResult(s.Later) && hasResult(s.Renumbered)
	}
	if !complete(&samples, one) || !complete(samples.Other, other) {
		return nil
	}
	return b.learnAgain(key, samples)
}

// judgeInterleaving judges a run in which two jobs, or a request and a task, are concurrent.
func (b *Model) judgeInterleaving(run JudgedRun) Judgement {
	if run.Orders[0].With == "" {
		return b.judgeOrders(run)
	}
	pair := b.ofPair(run.Orders[0], run.Orders[1])
	if pair == nil {
		return Judgement{Inconclusive: noCalibration, IsLikelyValid: b.seemsSerial(run)}
	}
	return pair.judgeOrders(run)
}

// judgeOrders compares an interleaving with each serial order, until one matches without relying on an accepted bug.
func (b *Model) judgeOrders(run JudgedRun) Judgement {
	var search nearest
	var serial []Serial
	end := b.FinalStateOf(run.History)
	for _, e := range b.ordersOf(run) {
		if e == nil {
			search.inconclusive = "its requests have too many serial orders to run them all"
			continue
		}
		allowed := b.finalStateOf(*e)
		if !hasResult(allowed.History) {
			search.inconclusive = noCalibration
			continue
		}
		j := b.compare(run, end, allowed, noObstacle)
		if j.isClean() {
			return j
		}
		if !j.Passes && len(e.Withheld) == 0 && e.Refuse == "" {
			serial = append(serial, b.serialOf(*e, run, end, allowed))
		}
		search.add(j)
	}
	j := search.result()
	if j.Inconclusive == "" && len(serial) > 0 {
		j.Serial = b.withRefusals(run, serial)
	}
	return j
}

// withRefusals extends serial, the valid outcomes of two concurrent jobs, with those in which a client's last request
// is rejected. A fixed program may respond that way. No run has shown these outcomes, so they specify only the
// responses.
func (b *Model) withRefusals(run JudgedRun, serial []Serial) []Serial {
	requests := b.requestsOf(run.History)
	isAcknowledgedChange := func(s clientRequest) bool { return !s.isRead() && s.outcome == history.Acknowledged }
	for _, refused := range items.Filter(requests, isAcknowledgedChange) {
		own := items.Filter(requests, func(s clientRequest) bool { return s.Worker == refused.Worker })
		isLast := refused.Request == own[len(own)-1].Request
		hasSerial := slices.ContainsFunc(serial, func(s Serial) bool { return s.Client == refused.Worker })
		if isLast && !hasSerial {
			s := Serial{Order: run.Orders[0], Client: refused.Worker}
			for _, each := range own[:len(own)-1] {
				s.Outcomes = append(s.Outcomes, each.attempts.Outcome())
			}
			s.Outcomes = append(s.Outcomes, history.Refused)
			serial = append(serial, s)
		}
	}
	return serial
}

// ordersOf returns the serial runs that an interleaving may be equivalent to, most likely first. A nil element means
// that orders beyond maxOrders were omitted.
func (b *Model) ordersOf(run JudgedRun) (all []*CalibrationRun) {
	requests := b.requestsOf(run.History)
	var refused, failed []Request
	for _, s := range items.Filter(requests, func(s clientRequest) bool { return !s.isRead() && !s.seemsDone() }) {
		if failed = append(failed, s.Request); s.outcome == history.Refused {
			refused = append(refused, s.Request)
		}
	}
	for _, withheld := range slices.CompactFunc([][]Request{nil, refused, failed}, slices.Equal) {
		for _, e := range run.Orders {
			e.Withheld = withheld
			all = append(all, &e)
		}
		sent := items.Filter(requests, func(s clientRequest) bool { return !slices.Contains(withheld, s.Request) })
		first := run.Orders[0]
		hasWholeJobs := first.With != "" && first.At == 0
		if hasWholeJobs && len(workersOf(sent)) > 1 && len(sent) > 2 {
			between := orders(sent, nil)
			for _, order := range between[:min(len(between), maxOrders)] {
				e := CalibrationRun{With: first.With, RivalFirst: first.RivalFirst, Withheld: withheld, Order: order}
				all = append(all, &e)
			}
			if len(between) > maxOrders {
				all = append(all, nil)
			}
		}
	}
	if payment := b.refundedPayment(run.History); payment != nil {
		for _, e := range run.Orders {
			e.Refuse = payment.Group
			all = append(all, &e)
		}
	}
	return all
}

// serialOf summarizes how allowed, the final state of a serial order, differs from end, that of the interleaving.
func (b *Model) serialOf(order CalibrationRun, run JudgedRun, end, allowed *compare.FinalState) Serial {
	const most = 3
	s, result := Serial{Order: order}, b.Compare(compare.Run{FinalState: end}, allowed)
	c := b.comparisonOf(run, result)
	var entries []entry
	for _, d := range result.Differences {
		if d.Rule == "" {
			entries = append(entries, c.classifyDifference(d))
		}
	}
	slices.SortStableFunc(entries, func(x, y entry) int {
		rank := func(e entry) int {
			switch {
			case e.d.Field == compare.StatusField:
				return 0
			case !e.IsQuestion():
				return 1
			case e.d.Field != compare.Whole && !b.IsGenerated(e.Subject, e.d.Field):
				return 2
			}
			return 3
		}
		return cmp.Or(rank(x)-rank(y), Compare(x.Anomaly, y.Anomaly))
	})
	for _, e := range entries {
		var detail Detail
		f := e.d.Entity()
		switch {
		case f.Kind == compare.ReplyKind && e.d.Field == compare.StatusField:
			detail = responseOf(f)
			s.Client, s.Outcomes = f.ID, nil
			for _, each := range allowed.History.ClientRequests(func(id history.WorkerID) bool { return id.Worker == f.ID }) {
				s.Outcomes = append(s.Outcomes, each.Outcome())
			}
		case f.Kind == compare.ReplyKind || f.Kind == compare.ProgramKind || e.d.Link != nil:
			continue
		case e.d.Field != compare.Whole:
			detail = fieldValue{f.Name(e.d.Field), excerptOf(b.LastValue(f, e.d.Field))}
		case f.Call != nil: // counts refunded charges too
			detail = entityCount{typeOf(f), len(allowed.Groups[f.Group])}
		default:
			detail = entityCount{typeOf(f), countNew(allowed, f.Group)}
		}
		if s.Expectation.Group == "" {
			s.Expectation = e.Expectation
		}
		if !slices.Contains(s.Details, detail) && len(s.Details) < most {
			s.Details = append(s.Details, detail)
		}
	}
	return s
}
