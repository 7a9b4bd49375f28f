package try

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"lostreply/harness/sandbox/secret"
	"lostreply/harness/scenario"
)

// system is the content of system.yaml.
type system struct {
	name     string
	workDir  string // the folder in which the programs run, relative to the file
	programs []program
	setup    bool // there is a program that makes the tables
	redis    bool // the programs use Redis
	services []service
	ignored  []string // addresses without a fake
	facts    []factEntry
}

// program is a program in system.yaml.
type program struct {
	name, command string
	compose       string // FILE:SERVICE, relative to system.yaml; then there is no command
	listens       bool   // it listens on a port, and is ready when it does
}

// service is a service that the programs call. Without calls, it is one that lostreply knows, such as Stripe.
type service struct {
	name, host string
	calls      []call
}

type call struct {
	name, method, path, key string
	ref                     string // the field that names what the call is about; empty if unknown
	answer                  string // the body, as JSON; if empty, the fake echoes the request's fields
}

// factEntry is a fact as system.yaml has it. Its source is "sql: …" or "redis: …".
type factEntry struct{ name, source string }

func (s *system) text() string {
	var text strings.Builder
	write := func(format string, arguments ...any) { fmt.Fprintf(&text, format+"\n", arguments...) }
	write("%s\nsystem: %s\n\nprograms:", generatedHeader, scalar(s.name))
	for _, each := range s.programs {
		extra := ""
		if each.listens {
			extra = ", ready: {listens: true}, host: " + scalar(each.name)
		}
		start := "command: " + commandList(each.command)
		if each.compose != "" {
			start = "compose: " + quoted(each.compose)
		}
		write("  %s: {%s, folder: %s%s}", each.name, start, scalar(s.workDir), extra)
	}
	write("\ndatabases:\n  # Created for each scenario. Your programs' database connections are redirected to it.")
	if s.setup {
		write("  main: {setup: [setup]}")
	} else {
		write("  main: {}")
	}
	if s.redis {
		write("redis: {}")
	}
	if len(s.services) > 0 {
		write("\n# The services that were called. Each is a fake here: nothing reaches the real one.\nservices:")
	}
	for _, each := range s.services {
		each.write(write)
	}
	if len(s.ignored) > 0 {
		write("\n# Called, but without a fake: not tested.\nignore: [%s]", strings.Join(s.ignored, ", "))
	}
	if len(s.facts) > 0 {
		write("\n# The queries that the scenarios check.\nfacts:")
	}
	for _, each := range s.facts {
		write("  %s: {%s}", each.name, each.source)
	}
	return text.String()
}

func (s *service) write(write func(format string, arguments ...any)) {
	if len(s.calls) == 0 {
		write("  %s: {}", s.name)
		return
	}
	write("  %s:", s.name)
	if s.host != "" { // lostreply knows where its ready-made services are
		write("    host: %s", scalar(s.host))
	}
	write("    calls:")
	for _, each := range s.calls {
		extra := ""
		if each.key != "" {
			extra += ", key: " + scalar(each.key)
		}
		if each.ref != "" {
			extra += ", ref: " + scalar(each.ref)
		}
		if each.answer != "" {
			extra += ", answer: {body: " + scalar(each.answer) + "}"
		}
		write("      %s: {%s: %s%s}", each.name, strings.ToLower(each.method), scalar(each.path), extra)
	}
}

// save writes system.yaml, and loads it as any other command does.
func (s *system) save(folder string, secrets *secret.Set) (*scenario.System, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, fmt.Errorf("make the folder: %w", err)
	}
	text := withPlaceholders(s.text(), secrets)
	if err := os.WriteFile(filepath.Join(folder, scenario.SystemFile), []byte(text), 0o644); err != nil {
		return nil, fmt.Errorf("write system.yaml: %w", err)
	}
	return scenario.LoadSystem(folder)
}

// simpleCommand matches a command that needs no shell.
var simpleCommand = regexp.MustCompile(`^[\w@%+:,./-]+( +[\w@%+=:,./-]+)*$`)

// commandList formats a command as a YAML list: its words, or a shell and the whole command.
func commandList(command string) string {
	list := []string{"sh", "-c", command}
	if simpleCommand.MatchString(command) {
		list = strings.Fields(command)
	}
	for i, word := range list {
		list[i] = scalar(word)
	}
	return "[" + strings.Join(list, ", ") + "]"
}

// quoted formats a YAML string, which stays a string even if it looks like a number.
func quoted(text string) string {
	encoded, err := json.Marshal(text) // a JSON string is valid YAML
	if err != nil {
		panic(err)
	}
	return string(encoded)
}

// scalar formats a string for a YAML list or mapping on one line.
func scalar(text string) string {
	node := &yaml.Node{}
	node.SetString(text)
	if strings.ContainsAny(text, ",[]{}#&*!|>%@`\n") {
		node.Style = yaml.DoubleQuotedStyle
	}
	encoded, err := yaml.Marshal(node)
	if err != nil {
		panic(err) // encoding a string can't fail
	}
	return strings.TrimSuffix(string(encoded), "\n")
}

// loadedSystem is the system as it is known now. It is replaced when the workers call a new service.
func (t *trial) loadedSystem() *scenario.System {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.loaded
}

// saveSystem writes system.yaml, and loads it.
func (t *trial) saveSystem() (err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.loaded, err = t.system.save(t.Folder, t.secrets)
	return err
}

// initSystem fills in the system from the options.
func (t *trial) initSystem() error {
	workDir, err := os.Getwd()
	folder, absErr := filepath.Abs(t.Folder)
	if err = cmp.Or(err, absErr); err == nil {
		t.system.workDir, err = filepath.Rel(folder, workDir)
	}
	if err != nil {
		return fmt.Errorf("locate the worker's folder: %w", err)
	}
	t.system.name = nameFrom(filepath.Base(workDir), "-")
	if t.Setup != "" {
		t.system.setup = true
		t.system.programs = append(t.system.programs, program{name: setupProgram, command: t.Setup})
	}
	for _, each := range t.Programs {
		if each.Compose != "" && !filepath.IsAbs(each.Compose) {
			each.Compose = filepath.Join(t.system.workDir, each.Compose)
		}
		t.system.programs = append(t.system.programs, program{name: each.Name, command: each.Command, compose: each.Compose})
	}
	for _, each := range t.Jobs {
		t.parseJob(each)
		t.jobNoun = "job"
	}
	for _, name := range scenario.ReadyMadeNames() {
		t.system.services = append(t.system.services, service{name: name})
	}
	return nil
}
