package mutation

import (
	_ "embed" // the page's template
	"fmt"
	"html/template"
	"io"
)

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
