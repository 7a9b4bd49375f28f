package mutation

import (
	_ "embed" // the page's template
	"fmt"
	"html/template"
	"io"
	"strings"
	"time"
)

// Table prints the result of each variant, with aligned columns.
type Table struct {
	out   io.Writer
	width int // of the longest label
}

// NewTable creates a table that is wide enough for these variants.
func NewTable(out io.Writer, variants []Variant) *Table {
	table := &Table{out: out}
	for _, v := range variants {
		table.width = max(table.width, len(v.Label()))
	}
	return table
}

// Row prints one row, and below it the reasons if the variant was not caught.
func (t *Table) Row(row Row) error {
	_, err := fmt.Fprintf(t.out, "%-12s  %-*s  %s  %s\n%s", row.word(), t.width, row.Variant.Label(),
		strings.Join(row.Variant.scenarios(), " "), seconds(row.Took), indented(row.Reasons))
	if err != nil {
		return fmt.Errorf("print the row of %s: %w", row.Variant.Label(), err)
	}
	return nil
}

// word is the verdict in the table. Survived is in capitals, because it fails the command.
func (r Row) word() string {
	if r.Verdict == Survived {
		return strings.ToUpper(string(r.Verdict))
	}
	return string(r.Verdict)
}

func seconds(d time.Duration) string { return fmt.Sprintf("took %.1fs", d.Seconds()) }

func indented(reasons []string) string {
	var text strings.Builder
	for _, reason := range reasons {
		for line := range strings.SplitSeq(strings.TrimSpace(reason), "\n") {
			text.WriteString("              " + line + "\n")
		}
	}
	return text.String()
}

// scenarios returns the names of the scenarios whose checks must fail.
func (v Variant) scenarios() []string {
	var names []string
	for _, f := range v.Fails {
		names = appendUnique(names, f.Scenario.Value)
	}
	return names
}

// Tally counts rows by verdict.
type Tally map[Verdict]int

// Summary is the last line of the report, with the numbers of variants and checks.
func Summary(tally Tally, coverage CoverageReport) string {
	text := fmt.Sprintf("VARIANTS caught=%d survived=%d inconclusive=%d", tally[Caught], tally[Survived],
		tally[Inconclusive])
	if tally[Skipped] > 0 {
		text += fmt.Sprintf(" skipped=%d", tally[Skipped])
	}
	return text + fmt.Sprintf(" checks failed=%d of %d, excused=%d, unexplained=%d", len(coverage.Failed),
		coverage.totalChecks(), coverage.excusedChecks(), len(coverage.Unexplained))
}

// Listing formats the used and stale entries of unfailed.yaml. If complete is true (all variants ran), it also lists
// the checks that never failed and have no entry.
func (r CoverageReport) Listing(complete bool) string {
	var text strings.Builder
	for _, entry := range r.Excused {
		fmt.Fprintf(&text, "excused %s (%d): %s\n", entry, len(entry.Checks), entry.Excuse.Why.Value)
	}
	for _, entry := range r.Stale {
		fmt.Fprintf(&text, "STALE   %s: %s: it excuses nothing: remove it from the list\n", entry.Excuse.At, entry)
	}
	if complete {
		for _, entry := range r.Unexplained {
			fmt.Fprintf(&text, "UNEXPLAINED %s: no variant has made it fail%s\n", entry.Check, entry.Where())
		}
	}
	return text.String()
}

//go:embed page.html
var page string

// Page is the report as HTML.
type Page struct {
	Rows     []Row
	Coverage CoverageReport
	Complete bool // all variants have run
	Summary  string
}

// Write writes the page.
func (p Page) Write(out io.Writer) error {
	parsed, err := template.New("page").Funcs(template.FuncMap{"seconds": seconds}).Parse(page)
	if err != nil {
		return fmt.Errorf("read the page's template: %w", err)
	}
	if err := parsed.Execute(out, p); err != nil {
		return fmt.Errorf("write the page of variants: %w", err)
	}
	return nil
}
