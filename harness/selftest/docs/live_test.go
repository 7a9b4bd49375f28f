//go:build long

package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/internal/testinput"
)

// TestReadmeScenario runs the README's search, and compares the output.
func TestReadmeScenario(t *testing.T) {
	track(t, "examples/recipes/charge")
	const file = "examples/recipes/charge/charged-once.yaml"
	section := readmeSection(t, "State what must hold")
	shown := blocksOf(t, "README.md", section, "yaml "+file)[0].text
	if strings.TrimSpace(shown) != strings.TrimSpace(read(t, file)) {
		t.Errorf("README.md: the scenario differs from %s", file)
	}
	section = readmeSection(t, "Read the failure")
	out, status := shell(t, moduleRoot(t), blocksOf(t, "README.md", section, "sh")[0].text)
	if strings.Contains(out, "needs a virtual clock") {
		testinput.Skip(t, out)
	}
	for line := range strings.Lines(blocksOf(t, "README.md", section, "")[0].text) {
		if !strings.Contains(sameEachTime(out), sameEachTime(line)) || status != 1 {
			t.Errorf("README.md shows %q, but the search exits with status %d, and prints\n%s", line, status, out)
		}
	}
}

func TestReadmeFix(t *testing.T) {
	track(t, "examples/recipes/charge")
	section := readmeSection(t, "Fix it, or accept it")
	out, _ := shell(t, moduleRoot(t), blocksOf(t, "README.md", section, "sh")[0].text)
	if strings.Contains(out, "needs a virtual clock") {
		testinput.Skip(t, out)
	}
	expectSample(t, section, out)
}

// TestPicture redraws the picture of SCENARIOS.md with the documented command.
func TestPicture(t *testing.T) {
	track(t, "examples/recipes/charge")
	drawn := filepath.Join(t.TempDir(), "drawn.svg")
	run := exec.Command(command(t), "show", "examples/recipes/charge/charged-twice.yaml", "--out", drawn)
	run.Dir = moduleRoot(t)
	if out, err := run.CombinedOutput(); err != nil {
		t.Fatalf("draw the picture: %v\n%s", err, out)
	}
	picture, err := os.ReadFile(drawn)
	if err != nil {
		t.Fatal(err)
	}
	if sameEachTime(read(t, "docs/charged-twice.svg")) != sameEachTime(string(picture)) {
		t.Error("docs/charged-twice.svg is out of date: " +
			"./run.sh show examples/recipes/charge/charged-twice.yaml --out docs/charged-twice.svg")
	}
}

// TestGuide runs the guide's scenarios with a fake npm.
func TestGuide(t *testing.T) {
	track(t, "harness/selftest/docs/testdata/npm", "evidence")
	const page = "docs/guides/SCENARIOS.md"
	guide, project := read(t, page), t.TempDir()
	folder := filepath.Join(project, "scenarios")
	write(t, filepath.Join(folder, "system.yaml"), blocksOf(t, page, guide, "yaml system")[0].text)
	for i, each := range blocksOf(t, page, guide, "yaml scenario") {
		write(t, filepath.Join(folder, fmt.Sprintf("example-%d.yaml", i)), each.text)
	}
	standIn(t, "npm", "harness/selftest/docs/testdata/npm")
	out, status := shell(t, project, "./run.sh lint --strict scenarios && ./run.sh scenarios -v")
	if status != 0 || !strings.Contains(out, "bank.charge") {
		t.Errorf("%s: the scenarios exit with status %d, or make no call\n%s", page, status, out)
	}
}
