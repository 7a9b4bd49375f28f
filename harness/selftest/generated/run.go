package generated

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"lostreply/harness/realtime"
)

// Result is what the searches of one program have reported.
type Result struct {
	// Exit is lostreply's exit status.
	Exit int
	// Faults is the number of faults that were injected, and NotInjected the number whose run missed its point.
	Faults, NotInjected int
	// Why describes the first failed check with its fault, or else why there is no verdict. It is empty after a pass.
	Why  string
	Took time.Duration
}

// The exit statuses with a verdict: see docs/reference/COMMANDS.md.
const (
	exitPassed = 0
	exitFailed = 1
)

// runSearches runs the scenarios in dir until one fails. It leaves lostreply's output there, in the directory out.
func runSearches(ctx context.Context, lostreply, dir string, isQuick bool) (Result, error) {
	command := exec.CommandContext(ctx, lostreply,
		"run", "--fail-fast", "--no-skips", "--format", "text,json", "--out", "out", ".")
	if isQuick {
		command.Args = append(command.Args, "--quick")
	}
	command.Dir = dir
	// Ctrl-C reaches it only through the context, so that no interrupted search is taken for a finished one.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) } // so it stops its servers
	began := realtime.Now()
	output, err := command.CombinedOutput()
	if ctx.Err() != nil {
		return Result{}, ctx.Err()
	}
	if command.ProcessState == nil {
		return Result{}, err
	}
	result := Result{Exit: command.ProcessState.ExitCode(), Took: realtime.Since(began)}
	text, err := os.ReadFile(filepath.Join(dir, "out", "report.json"))
	if err == nil {
		err = result.read(text)
	}
	if err != nil {
		return result, fmt.Errorf("lostreply has left no report in %s: %w\n%s", dir, err, bytes.TrimSpace(output))
	}
	return result, nil
}

// report is the part of docs/report.schema.json that scoring needs. It has its own types because the scored binary
// may be a different version.
type report struct {
	Error   string
	Results []struct {
		Scenario, Verdict, Skipped string
		Entries                    []entry
		Search                     struct{ Faults []struct{ Outcome string } }
	}
}

type entry struct {
	Kind, Text string
	Line       struct{ Verdict, Title string }
	Cause      struct{ Kind, Text string }
}

// read fills in the counts and Why from a JSON report.
func (r *Result) read(text []byte) error {
	var all report
	if err := json.Unmarshal(text, &all); err != nil {
		return err
	}
	var failures, others []string
	for _, result := range all.Results {
		for _, fault := range result.Search.Faults {
			switch fault.Outcome {
			case "not injected":
				r.NotInjected++
			case "passed", "failed", "inconclusive":
				r.Faults++
			}
		}
		if result.Skipped != "" {
			others = append(others, result.Scenario+": "+result.Skipped)
		}
		for _, e := range result.Entries {
			if e.Line.Verdict == "fail" {
				failures = append(failures, result.Scenario+": "+e.String())
			} else if e.Kind == "inconclusive" || e.Line.Verdict == "inconclusive" {
				others = append(others, result.Scenario+": "+e.String())
			}
		}
	}
	r.Why = all.Error
	if reasons := append(failures, others...); len(reasons) > 0 {
		r.Why = reasons[0]
	}
	return nil
}

func (e entry) String() string {
	text := e.Line.Title
	if text == "" {
		text = e.Text
	}
	if e.Cause.Kind == "" {
		return fmt.Sprintf("%q", text)
	}
	return fmt.Sprintf("%q under %s (%s)", text, e.Cause.Kind, e.Cause.Text)
}
