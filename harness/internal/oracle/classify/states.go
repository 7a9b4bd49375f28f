package classify

import (
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// This file recognizes state columns by what depends on them. Suppose that a checkout changes orders.status from `open`
// to `paid`, and the thank-you page sets orders.pixel_shown to true. Both look like enums, but only the first tracks
// the job's progress.

// stateHeuristics decide whether a field that the job sets to an enum-like value tracks the job's progress, as
// orders.status does. The first match wins.
var stateHeuristics = []heuristic{
	{"is used in a query's condition", (*job).isQueried},
	{
		"is the state of the job's own row",
		func(j *job, c change) bool { return j.IsJobSource(c.Group) && !j.isNote(c) },
	},
	{"is saved with the payment", func(j *job, c change) bool { return j.booksPayment(c) && !j.isNote(c) }},
}

// advances reports whether c looks like a step of a successful job, such as `open` to `paid`: it replaces an enum-like
// value, and does not happen if the payment is rejected. Booleans and writes during a page view do not count.
func (j *job) advances(c change) bool {
	replacesWord := compare.IsWord(c.from) && !c.isFlag()
	mayNeedPayment := j.RefusedState == nil || j.needsPayment(c)
	return replacesWord && mayNeedPayment && !j.isPageView(c)
}

func (j *job) rateStates() {
	state := func(reason string) Rating { return Rating{Severity: Result, Reason: reason, IsState: true} }
	hasResult := j.hasResultInStore()
	var others []change
	for _, c := range j.updates() {
		at := slices.IndexFunc(stateHeuristics, func(s heuristic) bool { return j.isWord(c) && s.holds(j, c) })
		switch {
		case j.recordsOutcome(c):
			j.rate(c, state("says whether the payment has succeeded"))
		case at >= 0:
			j.rate(c, state(stateHeuristics[at].reason))
		case j.isWord(c):
			others = append(others, c)
			continue
		default:
			continue
		}
		hasResult = true
	}
	// If a record already has a state column, another enum may be just a label, such as source changing to `web`.
	for _, c := range items.Filter(others, func(c change) bool { return j.advances(c) && !j.hasState(c.Entity) }) {
		j.rate(c, state("goes from one state to another when the job succeeds"))
		hasResult = true
	}
	for _, c := range others {
		if !hasResult && !j.isPageView(c) && !j.isNote(c) {
			j.rate(c, state("is a state that the job changes, and it writes no other result"))
		}
	}
	for _, c := range j.completionMarkers() {
		j.rate(c, state("is the last change of the job's own row"))
	}
}

// updates returns each field that the job updates. If the job is submitted as a row, rows inserted into other tables
// are skipped, because they may only log an attempt.
func (j *job) updates() (all []change) {
	for _, f := range j.own {
		mayBeAttempt := f.Added && j.Added != nil && !j.IsJobSource(f.Group)
		if f.Call != nil || mayBeAttempt {
			continue
		}
		for _, name := range f.Changed() {
			if c := j.changeOf(f, name); c.isUpdate() {
				all = append(all, c)
			}
		}
	}
	return all
}

func (j *job) hasResultInStore() bool {
	return slices.ContainsFunc(j.own, func(f *compare.Entity) bool {
		isRated := func(name string) bool { return j.isRated(f.Group, name) }
		return f.IsRecord() && slices.ContainsFunc(f.Fields(), isRated)
	})
}

func (j *job) isWord(c change) bool { return compare.IsWord(c.to) && !j.IsGenerated(c.Group, c.name) }

// recordsOutcome matches a field that gets one value if the payment succeeds and another if it is rejected. The values
// may be numeric enums.
func (j *job) recordsOutcome(c change) bool {
	if j.IsGenerated(c.Group, c.name) || c.from == "" {
		return false
	}
	return slices.ContainsFunc(j.refused, func(f *compare.Entity) bool {
		value := f.Final()[c.name]
		_, isNumber := history.Number(value)
		// A version counter also differs after a rejection, but it grows by 1 with each update.
		isCount := isNumber && f.Delta(c.name)-c.Delta(c.name) == float64(f.ChangeCount(c.name)-c.ChangeCount(c.name))
		hasThirdValue := value != "" && value != c.to && value != f.States[0][c.name]
		return f.Group == c.Group && hasThirdValue && !isCount
	})
}

// isNote reports whether c only annotates a state change: it fills an empty field of a record in which another enum
// changes. An example is paid_by being set to `webhook` while status changes from `open` to `paid`.
func (j *job) isNote(c change) bool {
	return c.from == "" && slices.ContainsFunc(c.Changed(), func(name string) bool {
		other := j.changeOf(c.Entity, name)
		return other.from != "" && other.isUpdate() && j.isWord(other)
	})
}

// isQueried matches a column that appears in a query's condition. The transaction that updates the column is excluded,
// because its condition may only guard against a second update.
func (j *job) isQueried(c change) bool {
	column, _, _ := strings.Cut(c.name, ".")
	return j.Baseline.Any(func(op *history.Operation) bool {
		setsIt := func(own *history.Operation) bool { return own.Shape() == op.Shape() }
		looksForIt := op.To == c.Place && op.HasConditionOn(column) && op.Mentions(c.Object)
		return looksForIt && !slices.ContainsFunc(c.commit.Statements, setsIt)
	})
}

// booksPayment matches an enum that records a payment. It must be written by its webhook handler, or in the same
// transaction as an amount, or be the first enum written after a payment call in the same request.
func (j *job) booksPayment(c change) bool {
	saved := c.commit.Operation
	if saved == nil {
		return false
	}
	request := j.requestOf(saved)
	if j.isPaymentWebhook(request) {
		return true
	}
	return slices.ContainsFunc(j.own, func(f *compare.Entity) bool {
		if f.Call == nil {
			return slices.ContainsFunc(j.AmountFields(f), func(name string) bool {
				return j.changeOf(f, name).commit.Operation == saved
			})
		}
		isBetween := func(other change) bool {
			isSavedWord := j.isWord(other) && other.commit.Operation != nil
			return isSavedWord && other.commit.ID > f.Call.ID && other.commit.ID < saved.ID
		}
		isSameAttempt := f.Call.WorkerID == saved.WorkerID && f.Call.ID < saved.ID && j.requestOf(f.Call) == request
		return j.movesMoney(f) && isSameAttempt && !slices.ContainsFunc(j.updates(), isBetween)
	})
}

// completionMarkers returns the fields that mark a job's row as done if it has no state column. These are the fields
// that its last update fills in, such as sent_at, or else all fields that this update changes.
func (j *job) completionMarkers() (all []change) {
	for _, f := range j.own {
		if f.Call != nil || !j.IsJobSource(f.Group) || j.hasState(f) {
			continue
		}
		last := items.Filter(j.updates(), func(c change) bool {
			return c.Entity == f && f.LastChange(c.name) == len(f.States)-1
		})
		if filled := items.Filter(last, func(c change) bool { return c.from == "" }); len(filled) > 0 {
			last = filled
		}
		all = append(all, last...)
	}
	return all
}

// requestOf returns the incoming request or webhook during which the baseline performed op, or nil.
func (j *job) requestOf(op *history.Operation) *history.Operation {
	for _, request := range slices.Backward(j.Baseline.Operations) {
		if request.Kind == history.PeerCall && history.IsServing(op, request) {
			return request
		}
	}
	return nil
}

// isPageView matches a write made while serving a GET that calls no service.
func (j *job) isPageView(c change) bool {
	if c.commit.Operation == nil {
		return false
	}
	request := j.requestOf(c.commit.Operation)
	return request != nil && request.Verb == http.MethodGet && !j.Baseline.Any(func(op *history.Operation) bool {
		return op.Kind == history.ServiceCall && history.IsServing(op, request)
	})
}
