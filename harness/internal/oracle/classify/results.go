package classify

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// Rate assigns a severity to each call, table, key and column that a job changes, based on its fault-free runs. It
// ignores user-declared roles, so answering one question never changes another rating.
func Rate(m *compare.Model) Ratings {
	if s := m.Samples; len(s.Known.Declared) > 0 {
		s.Known.Declared = nil
		m = compare.Learn(s)
	}
	j := newJob(m)
	for _, f := range j.own {
		if f.Call != nil {
			j.rateCall(f)
			continue
		}
		for _, name := range slices.Concat([]string{compare.Whole}, f.Fields()) {
			j.rateByHeuristics(j.changeOf(f, name))
		}
	}
	j.rateStates()
	j.rateRecords()
	j.ratePurpose()
	return j.ratings
}

// job is the working state of Rate: one job's fault-free runs, and the ratings so far.
type job struct {
	*compare.Model
	Amounts
	// own lists the entities that the job changes in the baseline; refused, those in the run with a rejected payment.
	own, refused []*compare.Entity
	two          *compare.FinalState
	jobWords     []string // the words of Samples.Job
	ratings      Ratings
}

func newJob(m *compare.Model) *job {
	j := &job{
		Model:    m,
		Amounts:  amountsOf(m),
		two:      m.FinalStateOf(m.Two),
		jobWords: history.WordsOf(m.Job),
		ratings:  Ratings{},
	}
	j.own = j.ownIn(m.BaselineState)
	if m.RefusedState != nil {
		j.refused = j.ownIn(m.RefusedState)
	}
	return j
}

// ownIn returns the entities in e that this job changed, excluding the effects of startup and of preceding jobs.
func (j *job) ownIn(e *compare.FinalState) (own []*compare.Entity) {
	prepared := e.History.Marked(history.PreparedMark)
	if prepared.Kind != "" {
		return e.Own()
	}
	return j.OfJob(e)
}

// change is a write by the job to one field of an entity, or to the entity as a whole if name is compare.Whole.
type change struct {
	*compare.Entity
	name string
	// from and to are the field's initial and final values.
	from, to string
	// commit wrote the final value. It is the zero value if unknown.
	commit history.Commit
}

func (j *job) changeOf(f *compare.Entity, name string) change {
	c := change{Entity: f, name: name, from: f.States[0][name], to: f.Final()[name]}
	if name == compare.Whole && f.Added {
		c.commit = j.BaselineState.CommitOf(f, 0)
	} else {
		c.commit = j.BaselineState.CommitOf(f, f.LastChange(name))
	}
	return c
}

// isUpdate reports whether the field's final value differs from its initial one.
func (c change) isUpdate() bool { return c.name != compare.Whole && c.Final() != nil && c.from != c.to }

func (c change) isFlag() bool { return c.to == "true" || c.to == "false" }

// rate records the rating of a change. Stored data with a name such as "analytics" stays unrated.
func (j *job) rate(c change, r Rating) {
	if c.IsRecord() && soundsIncidental(c.Name(c.name)) {
		return
	}
	r.IsStoredMoney = c.IsRecord() && j.isStoredMoney(c)
	r.NeedsPayment = j.needsPayment(c)
	j.ratings.add(keyOf(c.Group, c.name), r)
}

// isStoredMoney reports whether a result is a balance that changes by the job's amount, or is written by the handler of
// a payment provider's webhook, as a paid plan is.
func (j *job) isStoredMoney(c change) bool {
	if c.isUpdate() && !c.Added && j.getsAmount(c) {
		return true
	}
	if c.commit.Operation == nil {
		return false
	}
	return j.isPaymentWebhook(j.requestOf(c.commit.Operation))
}

// isPaymentWebhook reports whether request, which may be nil, is a webhook from a service other than one through which
// the job sends messages.
func (j *job) isPaymentWebhook(request *history.Operation) bool {
	return request != nil && request.Webhook != nil && !j.Baseline.Any(func(op *history.Operation) bool {
		return op.Call != nil && op.Server == request.Worker && op.Call.Recipient != "" && op.Call.Sum.Amount == 0
	})
}

func (j *job) isRated(group, name string) bool { return j.ratings[keyOf(group, name)].Severity != 0 }

func (j *job) hasState(f *compare.Entity) bool {
	return slices.ContainsFunc(f.Fields(), func(name string) bool { return j.ratings[keyOf(f.Group, name)].IsState })
}

// needsPayment reports whether the change is absent when the payment is rejected. It returns false if there is no such
// calibration run.
func (j *job) needsPayment(c change) bool {
	return j.RefusedState != nil && !slices.ContainsFunc(j.refused, func(f *compare.Entity) bool {
		switch {
		case f.Group != c.Group || (f.Final() == nil) != (c.Final() == nil):
			return false
		case c.name == compare.Whole || c.name == Copy:
			return true
		}
		return j.EqualField(c.Entity, f, c.name)
	})
}

// rateCall rates a service call as Money or External. It skips calls that may be reads, only add to a catalogue, vary
// in number, or also occur without the job.
func (j *job) rateCall(f *compare.Entity) {
	usual := j.BaselineState.Remaining(f.Group)
	comesWithoutJob := !j.Seeded && len(j.StartState.Groups[f.Group]) >= len(usual)
	comesAnyway := comesWithoutJob && !j.HasAmounts(f.Group) && !slices.ContainsFunc(usual, j.NamesFirstJob)
	switch {
	case comesAnyway, j.HasVaryingCount(f.Group):
	case slices.Contains(j.Known.MayRead, f.Group), slices.Contains(j.Known.Listing, f.Group):
	case j.movesMoney(f):
		j.rate(change{Entity: f}, Rating{Severity: Money, Reason: "moves money"})
	default:
		j.rate(change{Entity: f}, Rating{Severity: External, Reason: "leaves the application"})
	}
}

// heuristic is a predicate that marks a write as significant, with the reason that is shown to the user.
type heuristic struct {
	reason string
	holds  func(*job, change) bool
}

// resultHeuristics decide whether a write is a significant result of the job, such as a changed balance. The first
// match wins.
var resultHeuristics = []heuristic{
	{"gets the job's amount", (*job).getsAmount},
	{"only changes if the payment succeeds", (*job).isBought},
	{"holds the queued job", (*job).hasJob},
}

func (j *job) rateByHeuristics(c change) {
	if j.HasVaryingCount(c.Group) {
		return
	}
	if c.name == compare.Whole && c.Kind == history.MessageEffect && !c.IsTransient() {
		j.rate(c, Rating{Severity: External, Reason: "is a message that none of your programs reads"})
	} else if at := slices.IndexFunc(resultHeuristics, func(s heuristic) bool { return s.holds(j, c) }); at >= 0 {
		j.rate(c, Rating{Severity: Result, Reason: resultHeuristics[at].reason})
	}
}

// getsAmount matches a balance that changes by the job's amount, or a new row that contains the amount. It excludes a
// row that is also written when the payment fails (probably a log of attempts), and an unchanged amount inside a JSON
// document (probably a copy of a request).
func (j *job) getsAmount(c change) bool {
	if c.name == compare.Whole || !j.IsAmountField(c.Entity, c.name) {
		return false
	}
	isInDocument := c.Kind == history.RowEffect && strings.Contains(c.name, ".") && c.ChangeCount(c.name) == 0
	return !c.Added || !isInDocument && (j.RefusedState == nil || j.needsPayment(c))
}

// isBought matches a number in an existing record, such as credits or stock, that changes only if the payment
// succeeds. An increment of 1 is excluded because it may be a statistic.
func (j *job) isBought(c change) bool {
	_, isNumber := history.Number(c.to)
	if !isNumber || c.Added || j.IsGenerated(c.Group, c.name) {
		return false
	}
	return c.Delta(c.name) != 0 && c.Delta(c.name) != 1 && j.needsPayment(c)
}

// hasJob matches the job's own entry in a queue or job table.
func (j *job) hasJob(c change) bool {
	mayBeJob := c.Kind == history.MessageEffect || j.IsJobSource(c.Group)
	return c.name == compare.Whole && c.IsTransient() && mayBeJob
}

// rateRecords rates the existence of each row or key that the job inserts, as opposed to its fields. A record is
// significant if it contains a significant amount. A duplicate record is significant if two sequential jobs insert only
// one, as with a customer's wallet.
func (j *job) rateRecords() {
	isInserted := func(f *compare.Entity) bool { return f.Call == nil && f.Added && f.Final() != nil }
	for _, f := range items.Filter(j.own, isInserted) {
		whole := j.changeOf(f, compare.Whole)
		for _, name := range j.AmountFields(f) {
			if j.isRated(f.Group, name) || j.hasState(f) && !strings.Contains(name, ".") {
				j.rate(whole, Rating{Severity: Result, Reason: "gets the job's amount"})
			}
		}
		isAddedOnce := len(j.Two.Workers) > 0 &&
			len(j.two.Remaining(f.Group)) == len(j.BaselineState.Remaining(f.Group))
		if isAddedOnce && !j.isPageView(whole) && !j.HasVaryingCount(f.Group) { // a GET may fill a cache
			whole.name = Copy
			j.rate(whole, Rating{Severity: Result, Reason: "is added by the first of two jobs, and not by the second"})
		}
	}
}

// ratePurpose is the fallback that identifies a job's main result. If the job makes only one change, that is the
// result. Otherwise, if nothing is rated yet, it picks a new record whose id is referenced elsewhere, or the writes of
// the largest transaction, or the only record that contains the job's input.
func (j *job) ratePurpose() {
	things := j.distinctChanges()
	if len(things) == 1 {
		j.rateAll(things, "is all that the job changes")
		return
	}
	if slices.ContainsFunc(things, func(c change) bool { return j.isRated(c.Group, c.name) }) {
		return
	}
	isReferenced := func(c change) bool { return c.name == compare.Whole && j.IsReferredTo(c.Entity) }
	if named := items.Filter(things, isReferenced); len(named) > 0 {
		j.rateAll(named, "is written by the job, and its id is used elsewhere")
		return
	}
	var largest []change
	for _, c := range items.Filter(things, func(c change) bool { return c.commit.Operation != nil }) {
		together := items.Filter(things, func(other change) bool {
			return other.commit.Operation == c.commit.Operation
		})
		if len(together) > max(1, len(largest)) {
			largest = together
		}
	}
	j.rateAll(largest, "is in the job's largest commit, and it has no other result")
	hasClientsWords := func(c change) bool {
		return c.name == compare.Whole && slices.ContainsFunc(j.jobWords, c.Mentions)
	}
	if filled := items.Filter(things, hasClientsWords); len(largest) == 0 && len(filled) == 1 {
		j.rateAll(filled, "is the only record that contains the job's input")
	}
}

// distinctChanges returns one change per kind of call, per table or key with inserts or deletes, and per updated column
// of a pre-existing record.
func (j *job) distinctChanges() (all []change) {
	for _, f := range j.own {
		names := items.Filter(f.Changed(), func(name string) bool {
			isMovedNumber := f.Delta(name) != 0 && history.DateOf(f.Final()[name]).IsZero()
			hasOtherValue := isMovedNumber || j.LastValue(f, name) != j.LastValue(f.With(f.States[0]), name)
			return !f.Added && f.Final() != nil && hasOtherValue
		})
		if f.Added != (f.Final() == nil) {
			names = []string{compare.Whole}
		}
		for _, name := range names {
			if !slices.ContainsFunc(all, func(c change) bool { return c.Group == f.Group && c.name == name }) {
				all = append(all, j.changeOf(f, name))
			}
		}
	}
	return all
}

func (j *job) rateAll(things []change, reason string) {
	for _, c := range items.Filter(things, func(c change) bool { return c.Call == nil && !j.HasVaryingCount(c.Group) }) {
		j.rate(c, Rating{Severity: Result, Reason: reason})
		if c.Kind == history.KeyEffect && c.name == compare.Whole {
			j.rate(j.changeOf(c.Entity, compare.ValueField), Rating{Severity: Result, Reason: reason})
		}
	}
}
