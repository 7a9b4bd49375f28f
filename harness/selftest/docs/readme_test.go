package docs

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// readmeSection returns the text below a heading of the README, up to the next second-level heading.
func readmeSection(t *testing.T, title string) string {
	t.Helper()
	_, text, found := strings.Cut(read(t, "README.md"), "# "+title+"\n")
	if !found {
		t.Fatalf("README.md has no heading %q", title)
	}
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// expectSample checks that each line of a section's sample output, except for ellipses, is a line of actual.
func expectSample(t *testing.T, section, actual string) {
	t.Helper()
	for line := range strings.Lines(blocksOf(t, "README.md", section, "")[0].text) {
		if strings.TrimSpace(line) != "…" && !strings.Contains(actual, line) {
			t.Errorf("the page shows %q, but the actual output is\n%s", line, actual)
		}
	}
}

func TestReadmeIsShort(t *testing.T) {
	if lines := strings.Count(read(t, "README.md"), "\n"); lines > 140 {
		t.Errorf("README.md has %d lines instead of at most 140: move something to docs", lines)
	}
}

// TestReadmeFirstScreen compares the first sample with the committed evidence, which .ci/run verifies against a full
// run.
func TestReadmeFirstScreen(t *testing.T) {
	summary := regexp.MustCompile(`SUMMARY passed=\d+ failed=\d+`).FindString(read(t, "SUMMARY.md"))
	expectSample(t, readmeSection(t, "lostreply"), read(t, "evidence/dispatcher/P1.txt")+summary+"\n")
}

func TestDiffInTheGuide(t *testing.T) {
	track(t, "evidence")
	const page = "docs/guides/SCENARIOS.md"
	_, section, _ := strings.Cut(read(t, page), "the dispatcher used to fail")
	out, status := shell(t, moduleRoot(t), blocksOf(t, page, section, "sh")[0].text)
	if expectSample(t, section, out); status != 1 {
		t.Errorf("diff exits with status %d, want 1", status)
	}
}

// shell runs commands from a page and returns their stdout and exit status.
func shell(t *testing.T, folder, commands string) (out string, status int) {
	t.Helper()
	lostreply := strings.NewReplacer("../lostreply/run.sh", command(t), "./run.sh", command(t))
	run := exec.Command("sh", "-e", "-c", lostreply.Replace(commands))
	run.Dir, run.Env = folder, append(os.Environ(), "NO_COLOR=1", "LOSTREPLY_COMMAND=../lostreply/run.sh")
	run.Stderr = os.Stderr
	text, err := run.Output()
	if run.ProcessState == nil {
		t.Fatal(err)
	}
	return string(text), run.ProcessState.ExitCode()
}

var eachTime = regexp.MustCompile(`(?m)^ *\d+ s|key …\w+| data-events="[^"]*"`)

func sameEachTime(text string) string {
	return strings.TrimSpace(eachTime.ReplaceAllString(text, "…"))
}

// standIn builds a Go program, and puts it on PATH under the given name.
func standIn(t *testing.T, name, program string) {
	t.Helper()
	commands := t.TempDir()
	toolchain := exec.Command("go", "build", "-ldflags=-w", "-o", filepath.Join(commands, name), "./"+program)
	toolchain.Dir = moduleRoot(t)
	if out, err := toolchain.CombinedOutput(); err != nil {
		t.Fatalf("build the stand-in: %v\n%s", err, out)
	}
	t.Setenv("PATH", commands+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

// pages lists the Markdown files in the repository root and in docs, relative to the root.
func pages(t *testing.T) []string {
	t.Helper()
	var found []string
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md"} {
		matches, err := fs.Glob(os.DirFS(moduleRoot(t)), pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("no page matches %s (error: %v)", pattern, err)
		}
		found = append(found, matches...)
	}
	return found
}

func TestIndexListsEveryPage(t *testing.T) {
	index := read(t, "docs/README.md")
	for _, page := range pages(t) {
		name, inDocs := strings.CutPrefix(page, "docs/")
		if inDocs && name != "README.md" && !strings.Contains(index, "]("+name+")") {
			t.Errorf("docs/README.md does not link to %s", name)
		}
	}
}

func TestGoModSaysWhatEachModuleIsFor(t *testing.T) {
	withoutComment := regexp.MustCompile(`(?m)^(?:\t|require )(\S+) v\S+$`)
	for _, match := range withoutComment.FindAllStringSubmatch(read(t, "go.mod"), -1) {
		t.Errorf("go.mod: add a comment that says what %s is for", match[1])
	}
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestTheProviderInTheGuideIsTheTestedOne(t *testing.T) {
	_, file, found := strings.Cut(
		read(t, "harness/selftest/testdata/sdk-payments.txtar"),
		"-- services/paddle.yaml --\n",
	)
	if !found || !strings.Contains(read(t, "docs/guides/PROVIDERS.md"), file) {
		t.Error("the guide's paddle.yaml differs from the one in sdk-payments.txtar")
	}
}
