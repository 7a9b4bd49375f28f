//go:build long

package selftest

import (
	"context"
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search"
	"lostreply/harness/internal/testinput"
	"lostreply/harness/scenario"
)

var restores = flag.Bool("restore", false, "give each search the flag --restore, which must change no verdict")

// caseLimit only guards against a hang.
const caseLimit = 30 * time.Minute

var exploreFor = flag.Duration("explore", caseLimit, "how long TestExplore runs")

// TestPinned runs the pinned lines of all cases. --only selects from the whole plan, so each also shows that the plan
// still has its fault.
func TestPinned(t *testing.T) {
	for _, c := range allCases(t) {
		if c = c.pinned(); len(c.lines) > 0 {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				ctx, cancel := context.WithTimeout(t.Context(), caseLimit)
				defer cancel()
				if !c.run(ctx, t) {
					t.Errorf("it has not ended within %s", caseLimit)
				}
			})
		}
	}
}

// TestExplore runs all lines of the cases with all their faults, until its time is over. Each day has another order.
func TestExplore(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), *exploreFor)
	defer cancel()
	cases, day := allCases(t), time.Now().Unix()/(24*60*60)
	rand.New(rand.NewPCG(uint64(day), 0)).Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })
	var covered []string
	for _, c := range cases {
		if ctx.Err() != nil {
			break
		}
		t.Run(c.name, func(t *testing.T) { // one at a time, since a search keeps all cores busy
			if !c.run(ctx, t) {
				t.Skip("the time is over") //nolint:forbidigo // exploration is never complete
			}
			covered = append(covered, c.name)
		})
	}
	t.Logf("covered %d of %d cases: %s", len(covered), len(cases), strings.Join(covered, " "))
}

// run runs the lines in order. It returns false if ctx has ended first.
func (c testCase) run(ctx context.Context, t *testing.T) bool {
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	testinput.Need(t, c.needs...)
	shared := c.copy(t) // init writes its drafts there
	for _, line := range c.lines {
		project := shared
		if line.accepts {
			project = c.copy(t)
		}
		output, wrong := c.runLine(ctx, t, project, line)
		switch {
		case ctx.Err() != nil:
			return false
		case wrong == nil && line.miss != "":
			t.Errorf("%s: this known miss is now right, so remove the mark: %s", line.name(), line.miss)
		case wrong != nil && line.miss != "":
			t.Logf("%s is a known miss: %v", line.name(), wrong)
		case wrong != nil:
			t.Errorf("%s: %v\n%s", line.name(), wrong, output)
		}
		if wrong != nil && line.isInit() { // the further lines have no drafts
			break
		}
	}
	return true
}

// skippedScenario matches the line of a scenario that has tested nothing, as on a machine without the virtual clock.
var skippedScenario = regexp.MustCompile(`(?m)^  skip (.*)`)

// runLine returns the output of a line, and how its result is wrong.
func (c testCase) runLine(ctx context.Context, t *testing.T, project string, line caseLine) (string, error) {
	if line.accepts {
		first, _ := c.lostreply(ctx, t, project, nil, "run", line.scenario()) // it fails, or `accept` writes nothing
		output, status := c.lostreply(ctx, t, project, nil, "accept", line.scenario())
		isAccepted := status == 0 && strings.Contains(output, "\nwrote") && !strings.Contains(output, "not accepted")
		if !isAccepted && ctx.Err() == nil {
			t.Fatalf("accept has failed:\n%s%s", first, output)
		}
	}
	var command []string
	results := t.TempDir()
	if !line.isInit() {
		command = append(command, "run")
	}
	if !line.isInit() && !line.isComplete {
		command = append(command, "--fail-fast")
	}
	if !line.isInit() && *restores && !slices.Contains(line.arguments, "--restore") {
		command = append(command, "--restore")
	}
	if len(line.covers) > 0 {
		command = append(command, "--format", "json", "--out", results)
	}
	before, _ := filesAndDrafts(t, project)
	output, status := c.lostreply(ctx, t, project, line.variables, append(command, line.arguments...)...)
	after, drafts := filesAndDrafts(t, project)
	if !maps.Equal(before, after) {
		t.Errorf("%s has changed the project's files", line.name())
	}
	for path, text := range drafts {
		if c.secret != "" && strings.Contains(text, c.secret) {
			t.Errorf("%s has a secret", path)
		}
	}
	for _, skip := range skippedScenario.FindAllStringSubmatch(output, -1) {
		if skip[1] != search.NothingSelected { // --only may leave out some drafts. If it leaves out all, the status is 3
			testinput.Skip(t, "lostreply has skipped a scenario: "+skip[1])
		}
	}
	wrong := line.compare(status, output)
	if wrong == nil && len(line.covers) > 0 {
		line.checkCoverage(t, project, filepath.Join(results, "report.json"))
	}
	return output, wrong
}

// lostreply runs a command whose words are in shell syntax.
func (c testCase) lostreply(
	ctx context.Context, t *testing.T, project string, variables []string, arguments ...string,
) (output string, status int) {
	t.Helper()
	line := strings.Join(slices.Concat(variables, []string{"exec", "lostreply"}, arguments), " ")
	shell := exec.CommandContext(ctx, "bash", "-c", "trap 'exit 99' ERR\n"+c.before+"\nset -f\n"+line)
	shell.Dir = project
	shell.Env = slices.Concat(os.Environ(), installed.Environment(c.needs...), []string{"NO_COLOR=1"})
	if c.lines[0].isInit() {
		shell.Env = append(shell.Env, "FIXED=0")
	}
	shell.Cancel = func() error { return shell.Process.Signal(os.Interrupt) } // so that it stops its servers
	shell.WaitDelay = 20 * time.Second
	text, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		return err.Error(), -1
	}
	cpu := shell.ProcessState.UserTime() + shell.ProcessState.SystemTime()
	t.Logf("%.1f s of CPU: %s", cpu.Seconds(), line)
	return string(text), shell.ProcessState.ExitCode()
}

// filesAndDrafts returns the contents of the project's own files, and of those in lostreply's directory.
func filesAndDrafts(t *testing.T, project string) (files, drafts map[string]string) {
	t.Helper()
	files, drafts = map[string]string{}, map[string]string{}
	for path, text := range contentOf(t, project) {
		if strings.HasPrefix(path, filepath.Join(project, defaultOut)+"/") {
			drafts[path] = text
		} else {
			files[path] = text
		}
	}
	return files, drafts
}

// checkCoverage fails unless the report of a line has a fault of each kind, and at each store, that the line covers.
// That fault must have failed in a red search, and passed in a green one.
func (l caseLine) checkCoverage(t *testing.T, project, reportFile string) {
	t.Helper()
	system, err := scenario.LoadSystem(project)
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Results []struct{ Search report.Search }
	}
	if err := json.Unmarshal([]byte(readFile(t, reportFile)), &document); err != nil || len(document.Results) != 1 {
		t.Fatalf("the report has %d results, want 1: %v", len(document.Results), err)
	}
	wanted := report.FaultFailed
	if l.statuses[0] == 0 {
		wanted = report.FaultPassed
	}
	shown := map[string]bool{}
	for _, fault := range document.Results[0].Search.Faults {
		if fault.Outcome != wanted {
			continue
		}
		shown[fault.Kind] = true
		for _, store := range system.Stores() {
			if store.Name == fault.Target {
				shown[store.Kind.Name] = true
			}
		}
	}
	for _, name := range l.covers {
		if !shown[name] {
			t.Errorf("%s does not cover %s: no such fault has %s", l.name(), name, wanted)
		}
	}
}

// A case may not run for weeks, so a change of the language or of a flag of init must not break it unnoticed until then.
func TestCasesAreValid(t *testing.T) {
	t.Parallel()
	help := call(t, "init", "--help").expectStatus(t, 0).String()
	for _, c := range allCases(t) {
		lint := command(t.Context(), "lint")
		for _, line := range c.lines {
			for _, word := range line.arguments {
				if line.isInit() && strings.HasPrefix(word, "--") && !strings.Contains(help, word) {
					t.Errorf("%s: init has no flag %s", c.name, word)
				}
			}
			if !c.lines[0].isInit() && !slices.Contains(line.statuses, 2) {
				lint.Args = append(lint.Args, line.scenario())
			}
		}
		if lint.Dir = c.copy(t); len(lint.Args) == 2 {
			continue
		}
		if output, err := lint.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", c.name, err, output)
		}
	}
}
