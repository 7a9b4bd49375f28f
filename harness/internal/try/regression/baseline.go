package regression

import (
	"maps"
	"slices"
	"strings"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/scenario/yaml"
)

// The oracle compares each run with the current baseline, so a "fix" that never charges at all would satisfy it. A
// saved test therefore also records the results that the baseline must keep producing.

// Results counts the effects of a fault-free job by name: distinct calls, new rows, and values written to each column.
// For example, it maps "stripe.pay" to 1. Identical calls count once, so that no test requires a duplicate.
func Results(m *oracle.Model) map[string]int {
	counts := map[string]int{}
	entities := m.BaselineState.Own()
	for i, f := range entities {
		isDuplicate := slices.ContainsFunc(entities[:i], func(earlier *compare.Entity) bool {
			return m.Equal(earlier, f)
		})
		if isDuplicate || f.IsTransient() {
			continue
		}
		for _, name := range namesWrittenBy(f) {
			counts[name]++
		}
	}
	return counts
}

func namesWrittenBy(f *compare.Entity) (names []string) {
	if f.Added || f.Final() == nil {
		names = append(names, f.Name(compare.Whole))
	}
	for _, field := range f.Fields() {
		isWritten := f.Added && f.Final()[field] != "" || f.Final()[field] != f.States[0][field]
		if f.Call == nil && f.Final() != nil && isWritten {
			names = append(names, columnOf(f, field), movementOf(f, field))
		}
	}
	return sortedSet(names)
}

func columnOf(f *compare.Entity, field string) string {
	column, _, _ := strings.Cut(field, ".")
	return f.Name(column)
}

// movementOf returns a column's name with the direction of a numeric change, such as "accounts.balance decreases", so
// that a credit cannot stand in for a debit.
func movementOf(f *compare.Entity, field string) string {
	switch distance := f.Delta(field); {
	case f.Added || distance == 0:
		return columnOf(f, field)
	case distance < 0:
		return columnOf(f, field) + " decreases"
	}
	return columnOf(f, field) + " increases"
}

// requiredResults returns the subset of [Results] that a fix must preserve: whatever the bug affected, every
// significant call, and every balance. The fix may restructure anything else, such as its queue. hide masks secrets in
// names.
func requiredResults(m *oracle.Model, anomalies []oracle.Anomaly, hide func(string) string) (required yaml.Map[int]) {
	isAffected := func(f *compare.Entity, field string) bool {
		isAboutResult := func(h oracle.Anomaly) bool { return h.Table != "" && !h.IsQuestion() }
		if !slices.ContainsFunc(anomalies, isAboutResult) { // for example, a violated invariant or a wrong response
			return m.IsResult(f, field)
		}
		return slices.ContainsFunc(anomalies, func(h oracle.Anomaly) bool {
			return isAboutResult(h) && h.Subject == f.Group && h.Field == field
		})
	}
	counts, needed := Results(m), map[string]int{}
	for _, f := range m.BaselineState.Own() {
		if isAffected(f, compare.Whole) || f.Call != nil && m.IsResult(f, compare.Whole) {
			needed[f.Name(compare.Whole)] = counts[f.Name(compare.Whole)]
		}
		for _, field := range f.Changed() {
			isBalance := !f.Added && f.Delta(field) != 0 && m.IsResult(f, field)
			isGenerated, movesByStep := m.IsGenerated(f.Group, field), m.MovesByStep(f.Group, field)
			if isBalance || movesByStep || isAffected(f, field) && !isGenerated {
				name := movementOf(f, field)
				if isGenerated && !movesByStep { // the direction may be random
					name = columnOf(f, field)
				}
				needed[name] = counts[name]
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		if needed[name] > 0 {
			yaml.Set(&required, hide(name), needed[name])
		}
	}
	return required
}

func sortedSet(texts ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(texts...))))
}
