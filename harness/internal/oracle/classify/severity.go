package classify

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/internal/oracle/compare"
)

// Severity ranks how much a difference matters. Lower values are more severe, and zero means unrated.
type Severity int

// The severities. A difference of Unknown severity is reported as a question, and any other as a finding.
const (
	Money    Severity = iota + 1 // a charge, refund or payout at a service
	External                     // any other externally visible effect: an email, a call, a response
	Result                       // significant stored data, such as an amount or the job's state
	Unknown                      // everything else, including effects that occur only after a fault
)

// Rating is the severity of a call, a table, a key or a column.
type Rating struct {
	Severity Severity
	// Reason explains the severity to the user. It is a predicate such as "gets the job's amount".
	Reason string
	// IsState is true for a column that tracks the job's progress, such as orders.status.
	IsState bool `json:",omitempty"`
	// IsStoredMoney is true for a Result that ranks as money in the plan and in the order of findings. Its Severity
	// stays, because a charge makes a clearer headline than the totals that mirror it.
	IsStoredMoney bool `json:",omitempty"`
	// NeedsPayment is true if the change is absent from the calibration run in which the payment is rejected.
	NeedsPayment bool `json:",omitempty"`
}

// Ratings maps "GROUP FIELD" keys, such as "main.orders status", to ratings. FIELD may be compare.Whole. Anything of
// Unknown severity is omitted.
type Ratings map[string]Rating

// Copy is a pseudo-field for [Severities.Of] that selects the severity of a duplicate of the record.
const Copy = "(copy)"

func keyOf(group, field string) string { return group + " " + field }

// add merges r into the rating for key, keeping the more severe one. The result is independent of the call order.
func (g Ratings) add(key string, r Rating) {
	old, isKnown := g[key]
	worse := r
	if isKnown && cmp.Or(cmp.Compare(old.Severity, r.Severity), cmp.Compare(old.Reason, r.Reason)) < 0 {
		worse = old
	}
	worse.IsState, worse.NeedsPayment = old.IsState || r.IsState, old.NeedsPayment || r.NeedsPayment
	worse.IsStoredMoney = old.IsStoredMoney || r.IsStoredMoney
	g[key] = worse
}

// Join merges the ratings of several jobs, keeping the most severe rating for each key.
func Join(all ...Ratings) Ratings {
	joined := Ratings{}
	for _, each := range all {
		for key, r := range each {
			joined.add(key, r)
		}
	}
	return joined
}

// Severities looks up the severity of a job's entities and fields. It is safe for concurrent use.
type Severities struct {
	Amounts
	model   *compare.Model
	ratings Ratings
}

// New returns the Severities of a job, given its model and the merged ratings of all jobs.
func New(model *compare.Model, ratings Ratings) *Severities {
	return &Severities{Amounts: amountsOf(model), model: model, ratings: ratings}
}

// Of returns the rating of a field of f, or of f itself for compare.Whole. A role can raise the heuristic severity, but
// not lower it.
func (s *Severities) Of(f *compare.Entity, field string) Rating {
	if f.Call != nil {
		field = compare.Whole // a call's arguments share its rating
	}
	guess := cmp.Or(s.ratings[keyOf(f.Group, field)], Rating{Severity: Unknown})
	if field == Copy {
		guess, field = cmp.Or(s.ratings[keyOf(f.Group, compare.Whole)], guess), compare.Whole
	}
	if byRole := s.ByRole(f, field); byRole.Severity < guess.Severity {
		guess.Severity, guess.Reason = byRole.Severity, byRole.Reason
	}
	return guess
}

// ByRole is like Of, but uses only roles and no heuristics. It suits effects that occur only after a fault, such as a
// row in an error log.
func (s *Severities) ByRole(f *compare.Entity, field string) Rating {
	role := s.model.Role(f, field)
	if field == compare.Whole && s.model.HasResultField(f) {
		role = compare.Result
	}
	if role == "" {
		return Rating{Severity: Unknown}
	}
	return Rating{Severity: s.AsResult(f), Reason: "has the role " + string(role)}
}

// AsResult returns the severity of f on the assumption that f matters: Result for stored data, Money for a payment, and
// External otherwise.
func (s *Severities) AsResult(f *compare.Entity) Severity {
	switch {
	case f.IsRecord():
		return Result
	case f.Call != nil && s.movesMoney(f):
		return Money
	}
	return External
}

// OfGroup returns the most severe heuristic rating of a table, key or call, including all its fields.
func (s *Severities) OfGroup(group string) Severity {
	worst := Unknown
	for key, r := range s.ratings {
		if field, isOfGroup := strings.CutPrefix(key, keyOf(group, compare.Whole)); isOfGroup && field != Copy {
			worst = min(worst, r.Severity)
		}
	}
	return worst
}

// IsResult reports whether a difference in a field of f, or in f itself, is a finding rather than a question.
func (s *Severities) IsResult(f *compare.Entity, field string) bool {
	return s.Of(f, field).Severity < Unknown
}

// IsState reports whether a field tracks the job's progress, as "status" may in the group main.orders.
func (s *Severities) IsState(group, field string) bool { return s.ratings[keyOf(group, field)].IsState }

// HasState reports whether any field of a table or key tracks the job's progress.
func (s *Severities) HasState(group string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(s.ratings)), func(key string) bool {
		return strings.HasPrefix(key, keyOf(group, compare.Whole)) && s.ratings[key].IsState
	})
}
