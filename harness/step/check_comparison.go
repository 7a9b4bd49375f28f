package step

import (
	"cmp"
	"regexp"

	"lostreply/harness/check"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// comparisonOf converts a comparison of a scenario file. Plan has already checked its form. It fails if the value of an
// earlier check is missing.
func comparisonOf(fx *run.Fixture, field string, comparison *scenario.Comparison) (check.Comparison, error) {
	switch {
	case comparison.Rows != nil:
		rows, _ := comparison.Rows.Data.([]yaml.Value)
		return check.Rows(list(rows)), nil
	case comparison.Row != nil:
		return check.Row(pairs(*comparison.Row)), nil
	case comparison.Column != nil:
		return check.Column{Field: field, Values: list(*comparison.Column)}, nil
	case comparison.Set != nil:
		return check.Column{Field: field, Values: list(*comparison.Set), AnyOrder: true}, nil
	case comparison.Count != nil:
		return count(comparison.Count), nil
	case comparison.Matches != nil:
		return check.Matches{Field: field, Pattern: regexp.MustCompile(*comparison.Matches)}, nil
	}
	earlier := cmp.Or(comparison.UnchangedSince.Value, comparison.ChangedSince.Value)
	before, err := fx.Recall(earlier)
	return check.Since{
		Field: field, Step: earlier, Before: before, Changed: comparison.ChangedSince.Value != "",
	}, err
}

// count converts the key `count`: either a number of rows, or a journal's counts by name, such as {effects: 1}.
func count(expected *scenario.Count) check.Comparison {
	if expected.ByName == nil {
		return check.RowCount(expected.Amount)
	}
	var totals check.JournalCounts
	for _, entry := range expected.ByName.Entries {
		totals = append(totals, check.ExpectedCount{Name: entry.Name, Number: check.Amount(entry.Value)})
	}
	return totals
}

// literal converts an expected value. Mappings keep the order of their keys.
func literal(value yaml.Value) any {
	switch data := value.Data.(type) {
	case []yaml.Value:
		return list(data)
	case yaml.Map[yaml.Value]:
		return pairs(data)
	default:
		return data
	}
}

func list(values []yaml.Value) []any {
	literals := make([]any, 0, len(values))
	for _, value := range values {
		literals = append(literals, literal(value))
	}
	return literals
}

func pairs(values yaml.Map[yaml.Value]) check.Map {
	literals := make(check.Map, 0, values.Len())
	for _, entry := range values.Entries {
		literals = append(literals, check.Pair{Key: entry.Name, Value: literal(entry.Value)})
	}
	return literals
}
