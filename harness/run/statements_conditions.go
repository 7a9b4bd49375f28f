package run

import (
	"cmp"
	"strings"

	"lostreply/harness/store/postgres/sqltext"
	"lostreply/harness/store/postgres/wire"
)

// Conditions has, by column, the value that a row must have for a statement to find it.
type Conditions map[string]string

// rowFilter holds the values that a statement filters by.
type rowFilter struct {
	conditions Conditions
	order      int // how many other statements were sent before it
	count      int // how many times it was sent
}

// PollConditions returns the values by which the workers have filtered rows, by the label of the statement. If several
// statements have the same label, the most frequent one counts. Bound values are known only if the scenario is
// DiscoveryOnly, or after an `advance`.
func (fx *Fixture) PollConditions() map[string]Conditions {
	fx.statements.mutex.Lock()
	defer fx.statements.mutex.Unlock()
	mostFrequent, conditions := map[string]*rowFilter{}, map[string]Conditions{}
	for statement, filter := range fx.statements.filters {
		other := mostFrequent[statement.Label()]
		if other == nil || cmp.Or(cmp.Compare(filter.count, other.count), cmp.Compare(other.order, filter.order)) > 0 {
			mostFrequent[statement.Label()], conditions[statement.Label()] = filter, filter.conditions
		}
	}
	return conditions
}

// noteConditions notes which values a statement filters by. If parameter is empty, it notes the values in the
// statement's text. If parameter is a name such as "$1", it notes the given value for each column that must equal that
// parameter. For each column, the first value stays.
func (s *statementTracker) noteConditions(statement wire.Statement, parameter, value string) {
	filter := s.filters[statement]
	if filter == nil {
		filter = &rowFilter{conditions: Conditions{}, order: len(s.filters), count: 1}
		s.filters[statement] = filter
	}
	for _, equation := range sqltext.Equations(statement.Text) {
		switch _, known := filter.conditions[equation.Column]; {
		case known:
		case parameter == "" && !strings.HasPrefix(equation.Value, "$"):
			filter.conditions[equation.Column] = equation.Value
		case equation.Value == parameter:
			filter.conditions[equation.Column] = value
		}
	}
}
