package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"lostreply/harness"
	"lostreply/harness/fault"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/store/postgres/wire"
)

// recording is the result of one recorded run.
type recording struct {
	Result report.Result
	// Events is an `events:` block for system.yaml.
	Events string
	// NotRun says which programs could not be run, and why.
	NotRun []string
}

// sentStatement is a statement that a worker sent to a database.
type sentStatement struct {
	database  string
	statement wire.Statement
}

// statementLog collects the statements of all connections.
type statementLog struct {
	mutex sync.Mutex
	sent  []sentStatement
}

func (c *statementLog) add(database string, statement wire.Statement) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.sent = append(c.sent, sentStatement{database, statement})
}

// recordScenario runs a scenario and records its events.
func recordScenario(ctx context.Context, shared *run.Shared, s *scenario.Scenario) recording {
	statements := &statementLog{}
	r := harness.RunScenario(ctx, shared, s, harness.Hooks{Statement: statements.add})
	return recording{Result: r, Events: eventsBlock(s.System, statements.sent)}
}

// invocation is a program with its arguments.
type invocation struct {
	Program   string
	Arguments yaml.Map[yaml.Value]
}

// parseInvocation reads a program with its arguments, such as "create user=u1 event=e1".
func parseInvocation(system *scenario.System, text string) (invocation, error) {
	words := strings.Fields(text)
	if len(words) == 0 {
		return invocation{}, fmt.Errorf("name one of the programs: %s",
			strings.Join(system.Programs.Names(), ", "))
	}
	program, known := system.Programs.Get(words[0])
	if !known {
		return invocation{}, errors.New(yaml.Unknown("program", words[0], system.Programs.Names()))
	}
	run := invocation{Program: words[0]}
	for _, word := range words[1:] {
		name, value, found := strings.Cut(word, "=")
		argument, known := program.Args.Get(name)
		if !found || !known {
			return invocation{}, fmt.Errorf("%s: write NAME=VALUE",
				yaml.Unknown("argument of program "+words[0], name, program.Args.Names()))
		}
		run.Arguments.Entries = append(run.Arguments.Entries,
			yaml.Entry[yaml.Value]{Name: name, Value: parseValue(argument.Type, value)})
	}
	return run, program.ValidateArguments(words[0], run.Arguments)
}

// parseValue converts a text to the type of an argument. If that fails, the value stays a text, and
// Program.ValidateArguments refuses it.
func parseValue(kind, text string) yaml.Value {
	value := yaml.Value{Source: text, Data: text}
	switch kind {
	case "integer":
		if number, err := strconv.ParseInt(text, 10, 64); err == nil {
			value.Data = number
		}
	case "boolean":
		if b, err := strconv.ParseBool(text); err == nil {
			value.Data = b
		}
	}
	return value
}

// recordSystem runs programs one after the other, and records their events. If invocations is empty, it runs every
// program that needs no argument. The next program starts when the previous one has ended or is at rest.
func recordSystem(
	ctx context.Context, shared *run.Shared, system *scenario.System, invocations []invocation, sql []string,
) recording {
	var notRun []string
	if len(invocations) == 0 {
		for _, entry := range system.Programs.Entries {
			if entry.Value.Sidecar {
				continue
			}
			err := entry.Value.ValidateArguments(entry.Name, yaml.Map[yaml.Value]{})
			if err != nil {
				notRun = append(notRun, err.Error())
				continue
			}
			invocations = append(invocations, invocation{Program: entry.Name})
		}
	}
	recording := recordScenario(ctx, shared, recordingScenario(system, invocations, sql))
	recording.NotRun = notRun
	return recording
}

// recordingScenario makes a scenario that runs the SQL and the programs.
func recordingScenario(system *scenario.System, invocations []invocation, sql []string) *scenario.Scenario {
	s := &scenario.Scenario{ID: yaml.Text{Value: "record"}, Title: "a recording", System: system, File: system.File}
	for _, text := range sql {
		s.Steps = append(s.Steps, scenario.Step{Kind: "sql", Action: &step.SQL{Run: text}})
	}
	var workers scenario.Names
	for _, invocation := range invocations {
		name := yaml.Text{Value: invocation.Program}
		workers = append(workers, name)
		s.Steps = append(s.Steps,
			scenario.Step{Kind: "start", Action: &step.Start{Program: name, Args: invocation.Arguments}},
			scenario.Step{Kind: "wait", Action: &step.Wait{Worker: scenario.Names{name}, Rest: true, Recording: true}})
	}
	if len(workers) > 1 { // a later program may have made work for an earlier one
		s.Steps = append(s.Steps, scenario.Step{
			Kind: "wait", Action: &step.Wait{Worker: workers, Rest: true, Recording: true},
		})
	}
	s.Prepare()
	return s
}

// byWorker lists the events of each worker.
func (r recording) byWorker() []string {
	var lines []string
	for _, worker := range r.Result.Workers {
		lines = append(lines, fmt.Sprintf("worker %s.%d (program %s)",
			worker.Name, worker.Incarnation, worker.Program))
		for _, e := range r.Result.History {
			if e.Worker == worker.Name && e.Incarnation == worker.Incarnation &&
				!(worker.StillRunning && e.Kind == fault.Exit) {
				lines = append(lines, "  "+describeEvent(e))
			}
		}
		if worker.StillRunning {
			lines = append(lines, "  still running: the recording ended when it had nothing more to do")
		}
	}
	return lines
}

// describeEvent is an event with the names and numbers by which a scenario can hold it.
func describeEvent(e fault.Event) string {
	text := fmt.Sprintf("%-8s %s", e.Phase, e.Label)
	if e.Kind == fault.Exit {
		text = "exit     " + e.Label
	}
	if e.Idle {
		return text + "  (idle: not counted)"
	}
	for _, address := range e.Addresses() {
		text += fmt.Sprintf("  {event: %s, nth: %d}", address.Event, address.Nth)
	}
	return text
}
