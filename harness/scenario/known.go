package scenario

import (
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
)

// loadKnown gives the scenarios of one file their accepted failures.
func (l *loader) loadKnown(path string, scenarios []*Scenario) {
	entries, problems := known.Read(known.FileOf(path))
	l.problems.add(problems)
	for _, s := range scenarios {
		s.Known = items.Filter(entries, func(e known.Entry) bool { return e.Case == s.MatrixCase() })
	}
}

// MatrixCase returns the scenario's Case without the variant that a negative control appends to it. A control thus has the
// known failures of its scenario. It is empty for a scenario without a matrix.
func (s *Scenario) MatrixCase() string {
	if len(s.MustFail) == 0 {
		return s.Case
	}
	return s.Case[:max(0, len(s.Case)-len(","+s.Variant.Value))]
}
