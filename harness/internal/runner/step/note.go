package step

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Note is the step that prints the result of a named query without checking it. Use it for values that vary between
// runs, such as how workers shared the work.
type Note struct {
	At    yaml.Position `key:"-"`
	Title string        `key:"title" doc:"Its name in the output. Default: the fact's name."`
	Fact  yaml.Text     `key:"fact,required" doc:"A fact of the system."`
}

// Traits returns the step's properties.
func (*Note) Traits() scenario.Traits {
	return scenario.Reports | scenario.Passive | scenario.NeedsProgress | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Note) Doc() string {
	return "Print a value that varies between runs, without checking it."
}

// Plan checks that system.yaml defines the named query.
func (s *Note) Plan(p *scenario.Plan) { p.ValidateFact(s.Fact) }

// Do runs the named query and adds its rows to the report.
func (s *Note) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	table, err := fx.Fact(ctx, s.Fact.Value, false)
	if err != nil {
		return nil, err
	}
	rows := make([]string, 0, len(table.Rows))
	for _, row := range table.Rows {
		rows = append(rows, check.Text(row))
	}
	text := fmt.Sprintf("%s: %s", cmp.Or(s.Title, s.Fact.Value), check.Shorten(strings.Join(rows, ", ")))
	return []report.Entry{{Kind: report.Note, Text: text, At: fileAndLine(s.At)}}, nil
}
