package bugreport

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestPageFilesRoundTrip(t *testing.T) {
	lines := rapid.SliceOf(rapid.SampledFrom([]string{"x\n", "```\n", "````sh\n", "### `a`\n", "\n", "    y `z`\n"}))
	rapid.Check(t, func(t *rapid.T) {
		files := []File{
			{Name: "a/worker.js", Text: strings.Join(lines.Draw(t, "first"), "") + "end\n"},
			{Name: "system.yaml", Text: strings.Join(lines.Draw(t, "second"), "") + "end\n"},
		}
		page := Page{Title: "twice", Story: []string{"charged"}, Picture: "sequenceDiagram", Files: files}
		if difference := cmp.Diff(files, parseFiles(page.Markdown("twice.md"))); difference != "" {
			t.Fatal(difference)
		}
	})
}
