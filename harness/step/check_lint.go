package step

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// lint warns of three mistakes: a check that also passes on an empty database, one with a placeholder that is never
// filled in, and one for a line that the worker may not have printed yet.
func (s *Check) lint(p *scenario.Plan) {
	if expectsNothing(&s.Comparison) && s.Of.Value == "" && s.Fact.Value != "" {
		p.Warnf(s.At, "no row is expected of fact %s: use of: to name rows that must "+
			"exist, or the check passes on an empty database too", s.Fact.Value)
	}
	for _, name := range scenario.Placeholders(fmt.Sprint(expected(&s.Comparison)...)) {
		p.Warnf(s.At, "${%s} is not replaced in an expected value: only ${matrix.NAME} is", name)
	}
	if s.Line == nil || s.Within > 0 {
		return
	}
	for _, name := range s.Worker {
		worker := p.Worker(name.Value)
		if worker == nil || !worker.RunsFreely() {
			continue
		}
		program, _ := p.System.Programs.Get(worker.Program)
		hasText := func(line string) bool { return strings.Contains(line, *s.Line) }
		if s.Count == nil && (slices.ContainsFunc(worker.Printed, hasText) ||
			program.Ready != nil && hasText(program.Ready.Line)) {
			continue
		}
		p.Warnf(s.At, "worker %s is still running, so only its output so far is checked: wait for the "+
			"line first (wait: {worker: %s, line: …}) or give within", name.Value, name.Value)
	}
}

// expected returns the values of a comparison's column, set, rows and row, which lint searches for placeholders.
func expected(comparison *scenario.Comparison) []any {
	var values []any
	for _, list := range []*[]yaml.Value{comparison.Column, comparison.Set} {
		if list != nil {
			values = append(values, yaml.Value{Data: *list})
		}
	}
	if comparison.Rows != nil {
		values = append(values, *comparison.Rows)
	}
	if comparison.Row != nil {
		values = append(values, yaml.Value{Data: *comparison.Row})
	}
	return values
}

// expectsNothing returns true if the comparison passes without any rows.
func expectsNothing(comparison *scenario.Comparison) bool {
	switch {
	case comparison.Count != nil:
		return comparison.AllowsZero()
	case comparison.Rows != nil:
		list, _ := comparison.Rows.Data.([]yaml.Value)
		return len(list) == 0
	case comparison.Column != nil:
		return len(*comparison.Column) == 0
	case comparison.Set != nil:
		return len(*comparison.Set) == 0
	default:
		return false
	}
}
