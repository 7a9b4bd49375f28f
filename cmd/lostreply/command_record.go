package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"lostreply/harness/check"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// recordCommand runs programs once and prints their events.
type recordCommand struct {
	System   string   `arg:"" help:"What to record: a system's name, its folder, its system.yaml, or a scenario file."`
	Programs []string `name:"run" help:"Run this program with these arguments, such as 'create user=u1'. Repeat the flag to run several, in order. Default: every program that needs no arguments." placeholder:"'PROGRAM NAME=VALUE…'" sep:"none"`
	SQL      []string `help:"Run this SQL first. The system must have only one database." placeholder:"SQL" sep:"none"`
	Write    bool     `help:"Write a system.yaml, and a scenario without faults to start from. Give your worker's command instead of a system: record --write 'npm run worker'."`
	Setup    string   `help:"With --write: the command that creates your tables." placeholder:"COMMAND"`
}

func (c *recordCommand) Run(ctx context.Context) (err error) {
	if c.Write {
		command := tryCommand{
			Commands: []string{c.System}, Setup: c.Setup, Job: c.SQL, Out: "lostreply-tests", recordOnly: true,
		}
		return command.Run(ctx)
	}
	system, s, err := c.load()
	if err != nil {
		return err
	}
	var invocations []invocation
	for _, text := range c.Programs {
		invocation, err := parseInvocation(system, text)
		if err != nil {
			return usageError{fmt.Errorf("--run %q: %w", text, err)}
		}
		invocations = append(invocations, invocation)
	}
	shared, err := run.Open(run.Options{Parallel: 1, Log: logToStderr})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, shared.Close(context.WithoutCancel(ctx))) }()
	var recording recording
	if s != nil {
		recording = recordScenario(ctx, shared, s)
	} else {
		recording = recordSystem(ctx, shared, system, invocations, c.SQL)
	}
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	return printRecording(recording)
}

// load finds the system. If the argument is a scenario file, it also returns the scenario.
func (c *recordCommand) load() (*scenario.System, *scenario.Scenario, error) {
	path, _, err := resolveTarget(c.System)
	if err != nil {
		return nil, nil, err
	}
	system, err := scenario.LoadSystem(path)
	if err == nil {
		return system, nil, nil
	}
	if !errors.Is(err, scenario.ErrNoSystem) {
		return nil, nil, usageError{err}
	}
	suite, err := scenario.Load(step.All(), path)
	if err != nil {
		return nil, nil, usageError{err}
	}
	if len(c.Programs) > 0 || len(c.SQL) > 0 {
		return nil, nil, usageError{errors.New("a scenario file already says what to run: leave out --run and --sql")}
	}
	return suite.Scenarios[0].System, suite.Scenarios[0], nil
}

func printRecording(recording recording) error {
	for _, line := range recording.byWorker() {
		fmt.Println(line)
	}
	// These are the checks that lostreply adds to every run, such as the one for calls to unknown hosts.
	for _, entry := range recording.Result.Entries {
		if entry.Kind == report.Check && entry.Line.Verdict != check.Pass {
			fmt.Printf("%s: %s\n", entry.Line.Title, entry.Line.Why)
		}
	}
	for _, reason := range recording.NotRun {
		fmt.Printf("not run: %s; give it with --run\n", reason)
	}
	if recording.Events != "" {
		fmt.Printf("\nfor system.yaml (rename as you like; commit, exit and services are events "+
			"already):\n\n%s", recording.Events)
	}
	for _, worker := range recording.Result.Workers {
		if worker.Ending != "exit 0" && !worker.StillRunning {
			fmt.Fprintf(os.Stderr, "worker %s ended with %s\n", worker.Name, worker.Ending)
			for _, line := range worker.Lines {
				fmt.Fprintln(os.Stderr, "  "+line)
			}
		}
	}
	inconclusive := false
	for _, entry := range recording.Result.Entries {
		if entry.Kind == report.Inconclusive {
			inconclusive = true
			fmt.Fprintf(os.Stderr, "inconclusive: %s\n", entry.Text)
			for _, line := range entry.Context {
				fmt.Fprintln(os.Stderr, "  "+line)
			}
		}
	}
	if inconclusive || len(recording.Result.History) == 0 {
		return status(exitInconclusive)
	}
	return nil
}
