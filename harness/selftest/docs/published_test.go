package docs

import (
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// publishedKinds groups published bugs by scenario tag.
var publishedKinds = []struct{ tag, heading string }{
	{"lost-reply", "A lost reply"},
	{"stale-holder", "A stale holder"},
	{"commit-order", "Commit order"},
	{"orphaned-claim", "An orphaned claim"},
	{"unlocked-migration", "An unlocked migration"},
}

// publicReport matches the issue link on a scenario's first line.
var publicReport = regexp.MustCompile(`^# (https://github\.com/(\S+)/(?:issues|pull)/(\d+)): (.+)\n`)

// TestPublishedBugs writes examples/track-record/DIAGRAMS.md from the scenarios there that place their fault by hand.
func TestPublishedBugs(t *testing.T) {
	const folder = "examples/track-record"
	root := moduleRoot(t)
	suite, err := scenario.Load(step.All(), filepath.Join(root, folder))
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string]string{}
	for _, s := range suite.Scenarios {
		if len(s.MustFail) == 0 {
			continue // each bug is drawn where it is
		}
		file, err := filepath.Rel(filepath.Join(root, folder), s.File)
		if err != nil {
			t.Fatal(err)
		}
		report := publicReport.FindStringSubmatch(read(t, folder, file))
		if report == nil {
			t.Errorf("%s: the first line names no public report: # URL: LIBRARY VERSION fails, VERSION passes.", file)
			continue
		}
		if !strings.Contains(read(t, folder, "README.md"), "("+report[1]+")") {
			t.Errorf("%s/README.md has no row that links to %s", folder, report[1])
		}
		if s.Faults != nil {
			continue // a search has many runs, and needs a whole application
		}
		picture := strings.TrimSuffix(file, ".yaml") + ".svg"
		drawPublished(t, filepath.Join(root, folder, picture), s)
		kind := ""
		for _, each := range publishedKinds {
			if s.HasTag(each.tag) {
				kind = each.tag
			}
		}
		if kind == "" {
			t.Errorf("%s: no tag says what kind of bug it is: %v", file, publishedKinds)
		}
		sections[kind] += fmt.Sprintf("### %s: %s\n\n%s ([%s#%s](%s), [scenario](%s))\n\n![What happens](%s)\n\n",
			filepath.Dir(file), s.Title, report[4], report[2], report[3], report[1], file, picture)
	}
	page := "# Published bugs of libraries\n\n<!-- Written by `go test ./harness/selftest/docs -update` from the scenarios here. -->\n\n" +
		"Real users reported these bugs. Each scenario fails with the version that has the bug, and passes with the " +
		"fix.\n[The track record](README.md) says how to run them.\n\n"
	for _, kind := range publishedKinds {
		page += "## " + kind.heading + "\n\n" + sections[kind.tag]
	}
	generated(t, folder+"/DIAGRAMS.md", []byte(strings.TrimSpace(page)+"\n"))
}

// drawPublished redraws a picture only if it is missing or its title is outdated. Pictures can't be compared, because
// the order of a library's background work varies.
func drawPublished(t *testing.T, picture string, s *scenario.Scenario) {
	drawn, err := os.ReadFile(picture)
	if err == nil && strings.Contains(string(drawn), html.EscapeString(s.Title)) {
		return
	}
	if !*update {
		t.Errorf("%s does not show %q; `go test ./harness/selftest/docs -update` draws it", picture, s.Title)
		return
	}
	run := exec.Command(command(t), "show", "--run", "^"+regexp.QuoteMeta(s.Name())+"$", "--out", picture, s.File)
	if out, err := run.CombinedOutput(); err != nil {
		t.Fatalf("draw %s: %v\n%s", picture, err, out)
	}
}
