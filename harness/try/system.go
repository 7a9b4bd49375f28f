package try

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/history"
	"lostreply/harness/sandbox/secret"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// system is the system.yaml of a try. It grows when the workers call something new. Several runs use it at once.
//
// try works with real values. The secrets are removed from each text when it is written or printed.
type system struct {
	Options
	folder *folder

	hasLearnt bool // the runs without a fault are over
	isFixed   bool // the file is the user's, or that of an earlier try

	mutex     sync.Mutex
	described scenario.System  // what the file says; empty if it is the user's
	text      string           // the file
	current   *scenario.System // the file, loaded
	secrets   *secret.Set

	isMainUsed  bool            // see mainDatabase
	filesSeen   []string        // see addFiles
	usedAnswers map[string]bool // the keys of Answers that a call has matched

	lastAdvice string // ends the error of a try whose worker has called a package registry, or needs a sidecar
}

// newSystem describes the programs. Their services are not known yet, so it has all that are ready made.
func newSystem(o Options, j job, f *folder, isRepeat bool) (*system, error) {
	s := &system{Options: o, folder: f, isFixed: isRepeat || o.Scenario != nil, usedAnswers: map[string]bool{}}
	if o.Scenario != nil {
		s.current, s.secrets = o.Scenario.System, o.Scenario.Secrets()
		return s, nil
	}
	variables := scenario.NewVariables()
	if err := variables.AddFolder("."); err != nil {
		return nil, err
	}
	public, err := os.Getwd()
	workDir, relErr := relativeTo(f.path, ".")
	if err = cmp.Or(err, relErr); err != nil {
		return nil, fmt.Errorf("locate the worker's folder: %w", err)
	}
	s.described.Name = text(nameFrom(filepath.Base(public), "-"))
	programOf := func(command string) scenario.Program {
		return scenario.Program{Command: commandList(command), Folder: text(workDir)}
	}
	var main scenario.Database
	if o.Setup != "" {
		main.Setup = []yaml.Text{text(setupProgram)}
		s.described.Programs.Set(setupProgram, programOf(o.Setup))
	}
	for _, each := range o.Programs {
		program := programOf(each.Command)
		if public += " " + each.Name; each.Compose != "" {
			if err := variables.AddCompose(each.Compose); err != nil {
				return nil, fmt.Errorf("--compose %s: %w", each.Compose, err)
			}
			if program.Command, program.Compose = nil, text(each.Compose); !filepath.IsAbs(each.Compose) {
				program.Compose.Value = filepath.Join(workDir, each.Compose)
			}
		}
		s.described.Programs.Set(each.Name, program)
	}
	main.Server = scenario.ServerAt(variables.Lookup("DATABASE_URL"))
	s.described.Databases.Set(mainDatabase, main)
	s.isMainUsed = main.Server != "" && !s.described.Stores()[0].Kind.Embedded
	if j.command != "" { // its exit status is ignored: a client such as curl fails if the worker crashes during a request
		program := programOf(strings.ReplaceAll(j.command, jobNumber, "${args.n}") + " || true")
		if strings.Contains(j.command, jobNumber) {
			program.Args.Set("n", scenario.Argument{Type: "integer", Default: &yaml.Value{Data: int64(1)}})
		}
		s.described.Programs.Set(jobProgram, program)
	}
	for _, name := range scenario.ReadyMadeNames() {
		s.described.Services.Set(name, scenario.Service{})
	}
	var old struct {
		System        string
		Accept, Roles map[string]string
	}
	if err := plainyaml.Unmarshal(f.oldSystem, &old); err != nil {
		return nil, fmt.Errorf("%s: %w", f.systemFile(), err)
	}
	if old.System != "" { // the saved scenarios name it, whatever the project's folder is called here
		s.described.Name = text(old.System)
	}
	for _, name := range sortedKeys(old.Accept) {
		s.described.Accept.Set(name, old.Accept[name])
	}
	for _, name := range sortedKeys(old.Roles) {
		s.described.Roles.Set(name, text(old.Roles[name]))
	}
	s.described.Ignore, s.secrets = slices.Clone(o.Ignore), variables.Secrets().Except(public)
	if isRepeat {
		s.current, err = scenario.LoadSystem(f.path)
		return s, err
	}
	for _, each := range o.OpenAPI {
		o.Stage("reading " + each)
		if err := s.addDescribed(each); err != nil {
			return nil, err
		}
	}
	return s, s.change(func() error { return nil })
}

// simpleCommand matches a command that needs no shell.
var simpleCommand = regexp.MustCompile(`^[\w@%+:,./-]+( +[\w@%+=:,./-]+)*$`)

// commandList returns the words of a command, or a shell and the whole command.
func commandList(command string) (list []yaml.Text) {
	words := []string{"sh", "-c", command}
	if simpleCommand.MatchString(command) {
		words = strings.Fields(command)
	}
	for _, word := range words {
		list = append(list, text(word))
	}
	return list
}

// loaded returns the system as it is known now. After each change, it returns a new pointer.
func (s *system) loaded() *scenario.System {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.current
}

// change calls edit. If that has changed the description, it writes system.yaml, and loads it as any other command
// does.
func (s *system) change(edit func() error) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.isFixed {
		return nil
	}
	if err := edit(); err != nil {
		return err
	}
	text := generatedHeader + "\n# It keeps only what you add under `accept` and `roles`.\n" + withPlaceholders(s.described, s.secrets)
	if text == s.text {
		return nil
	}
	if err := os.WriteFile(s.folder.systemFile(), []byte(text), 0o644); err != nil {
		return fmt.Errorf("write system.yaml: %w", err)
	}
	loaded, err := scenario.LoadSystem(s.folder.path)
	if err == nil {
		s.text, s.current = text, loaded
	}
	return err
}

// label is labelOf for the user. A secret in the path must be hidden while it is still whole.
func (s *system) label(op *history.Operation) string {
	return op.Verb + " " + pathPattern(s.conceal(op.Object))
}

// addRedis adds Redis before any program has connected to it. It reports whether that is new.
func (s *system) addRedis() (added bool) {
	err := s.change(func() error {
		added = s.described.AddStore(scenario.RedisKind.Name)
		return nil
	})
	return added && err == nil
}

// addServers lets the --job command call these programs by their names, as a client that sends a request again.
func (s *system) addServers(programs []string) error {
	return s.change(func() error {
		for _, name := range programs {
			program, _ := s.described.Programs.Get(name)
			program.Ready, program.Host = &scenario.Ready{Listens: true}, scenario.Places{{Host: name}}
			s.described.Programs.Set(name, program)
		}
		client, _ := s.described.Programs.Get(jobProgram)
		client.Resends = new(maxResends)
		s.described.Programs.Set(jobProgram, client)
		return nil
	})
}

// publish makes the names of tables, columns and queues public, even if a variable has such a name as its value.
func (s *system) publish(h history.History) {
	names := map[string]bool{}
	for _, op := range h.Operations {
		if op.Transactional || op.Handling != "" {
			names[op.Object] = true
		}
	}
	for _, e := range h.Effects {
		if row, ok := e.After.(map[string]any); ok && e.Kind == history.RowEffect {
			names[e.Object+" "+strings.Join(sortedKeys(row), " ")] = true
		}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.secrets = s.secrets.Except(strings.Join(sortedKeys(names), " "))
}

func (s *system) conceal(text string) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.secrets.Conceal(text)
}

// print returns the file of a scenario.
func (s *system) print(value *scenario.Scenario) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return withPlaceholders(value, s.secrets)
}

// withPlaceholders returns a YAML file with placeholders instead of secrets. Loading it gives the same values.
func withPlaceholders(value any, secrets *secret.Set) string {
	node := yaml.Encode(value)
	refer(node, secrets)
	return yaml.Print(node)
}

// refer puts placeholders into a node. One for a number must have no quotes, which YAML allows only in block style.
func refer(node *yaml.Node, secrets *secret.Set) (needsBlock bool) {
	if text := secrets.Refer(node.Value); text != node.Value {
		needsBlock = node.ShortTag() == "!!int"
		node.Value, node.Tag, node.Style = text, "!!str", plainyaml.DoubleQuotedStyle
	}
	for _, inner := range node.Content {
		needsBlock = refer(inner, secrets) || needsBlock
	}
	if needsBlock {
		node.Style = 0
	}
	return needsBlock
}
