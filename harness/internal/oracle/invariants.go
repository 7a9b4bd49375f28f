package oracle

import (
	"reflect"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// effectsOn returns the effects in h on the data that invariant i reads, directly or through a view.
func (e CalibrationData) effectsOn(i history.Invariant, h history.History) []history.Effect {
	return items.Filter(h.Effects, func(effect history.Effect) bool {
		isThere := effect.Place == i.Place || i.Place == "" && effect.Kind == history.FileEffect
		return isThere && slices.ContainsFunc(e.NamesFor(effect.Object), i.Mentions)
	})
}

// Exercises reports whether the job changes any data that the named invariant reads.
func (e CalibrationData) Exercises(name string) bool {
	i := e.Baseline.Invariant(name)
	changes := len(e.effectsOn(i, e.Baseline))
	return changes > 0 && (e.Seeded || changes != len(e.effectsOn(i, e.Start)))
}

// Violation returns the Anomaly for an invariant that the run h violates. Subject and Field identify the last write
// that the invariant can see, so that the report shows that write.
func (e CalibrationData) Violation(i history.Invariant, h history.History, accepted []compare.Exception) Anomaly {
	anomaly := Anomaly{
		Kind: Violated, Severity: classify.Money, Field: compare.Whole, Subject: i.Name,
		Class: compare.Class{Subject: i.Name, Direction: compare.Violated}.Masked(e.Known.Conceal), Times: i.Violations,
		Name: i.Name, Detail: violatedInvariant{i.Name},
	}
	covers := func(known compare.Exception) bool { return known.Covers(anomaly.Class, anomaly.Times) }
	if at := slices.IndexFunc(accepted, covers); at >= 0 { // no role can suppress a violation
		anomaly.Rule, anomaly.AcceptedAs = compare.Accepted, accepted[at].Entry
	}
	for _, effect := range e.effectsOn(i, h) {
		anomaly.Subject, anomaly.Field = GroupOf(effect), compare.Whole
		before, _ := effect.Before.(map[string]any)
		after, _ := effect.After.(map[string]any)
		for _, column := range keysOf(before) {
			if after != nil && i.Mentions(column) && !reflect.DeepEqual(before[column], after[column]) {
				anomaly.Field = column
			}
		}
	}
	return anomaly
}

// IsPurged reports whether the longer run deleted all of the job's rows from a table that invariant i reads. The
// invariant then holds only because the evidence is gone, as when bookings are kept for 30 days.
func (e CalibrationData) IsPurged(i history.Invariant, shorter, longer history.History) bool {
	remaining := func(h history.History) map[string]bool {
		h.Effects = e.effectsOn(i, h)
		groups := map[string]bool{}
		for _, f := range entity.AllIn(h) {
			groups[f.Group] = groups[f.Group] || f.Final() != nil
		}
		return groups
	}
	usual, before, after := remaining(e.Baseline), remaining(shorter), remaining(longer)
	return slices.ContainsFunc(keysOf(after), func(group string) bool {
		return usual[group] && before[group] && !after[group]
	})
}
