package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/plain"
	"lostreply/harness/scenario/yaml"
)

// SystemFile is the name of the file that describes a directory's system.
const SystemFile = "system.yaml"

// ErrNothingSelected is the error of Load and LoadText if there is no scenario.
var ErrNothingSelected = errors.New("no scenario")

// Suite is the result of Load: scenarios in the order of their files, and their systems.
type Suite struct {
	Systems   []*System
	Scenarios []*Scenario
}

// LoadSystem reads the system file in a directory. If the file is invalid, the error is yaml.Problems.
func LoadSystem(folder string) (*System, error) {
	loader := newLoader(nil)
	system := loader.loadSystem(filepath.Join(folder, SystemFile))
	return system, loader.problems.err()
}

// ReadDraft decodes the text of the system file in a directory, and expands only its variables. It does not add the
// defaults of built-in services or the programs of jobs, and validates only the file's structure.
func ReadDraft(folder string, text []byte) (*System, error) {
	loader := newLoader(nil)
	loader.draft = text
	system := loader.decodeSystem(filepath.Join(folder, SystemFile))
	return system, loader.problems.err()
}

type loader struct {
	steps       []yaml.Kind
	problems    problemList
	systems     map[string]*System // by path; nil for one that could not be read
	suite       *Suite
	positions   map[string]yaml.Position // of scenarios, by system file and name
	folders     []string                 // the directories whose scenario files were all loaded
	fixedSystem *System                  // the system of every scenario; nil to search for the system files
	loaded      map[string]bool          // scenario files, by absolute path
	draft       []byte                   // see LoadDraft
}

func newLoader(steps []yaml.Kind) *loader {
	return &loader{
		steps: steps, suite: &Suite{},
		systems: map[string]*System{}, positions: map[string]yaml.Position{}, loaded: map[string]bool{},
	}
}

// Load reads scenario files, and directories of them, with their system files. Pass step.All as steps. If any file is
// invalid, the error is a yaml.Problems that lists every problem.
func Load(steps []yaml.Kind, paths ...string) (*Suite, error) {
	loader := newLoader(steps)
	for _, path := range paths {
		if err := loader.loadPath(filepath.Clean(path)); err != nil {
			return nil, err
		}
	}
	loader.validateScenarioNames()
	if err := loader.problems.err(); err != nil {
		return nil, err
	}
	return loader.suite, nil
}

// loadPath loads a scenario file, or all scenario files below a directory. The path of a system file stands for its
// directory.
func (l *loader) loadPath(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("no such file or folder: %s%s", path, similarFileHint(path))
	}
	if filepath.Base(path) == SystemFile {
		path = filepath.Dir(path)
	} else if filepath.Ext(path) == known.Extension { // as in lostreply-tests/*
		return nil
	} else if !info.IsDir() {
		l.loadFile(path)
		return nil
	}
	files, err := FilesBelow(path)
	if err != nil {
		return fmt.Errorf("read folder %s: %w", path, err)
	}
	if len(files) == 0 {
		return fmt.Errorf("%w in %s: it contains no *.yaml beside %s", ErrNothingSelected, path, SystemFile)
	}
	l.folders = append(l.folders, path)
	for _, file := range files {
		l.loadFile(file)
	}
	return nil
}

// loadFile loads a scenario file, unless it is already loaded.
func (l *loader) loadFile(path string) {
	if l.loaded[absolute(path)] {
		return // the user named it twice, or also named its directory
	}
	l.loaded[absolute(path)] = true
	source, err := input.ReadConfig(path)
	if err != nil {
		l.problems.addf(yaml.StartOf(path), "can't be read: %v", err)
		return
	}
	earlier := len(l.suite.Scenarios)
	l.loadText(path, source)
	l.loadKnown(path, l.suite.Scenarios[earlier:])
}

// LoadText parses a scenario from memory, as if it were stored at path. It returns a yaml.Problems error if the text is
// invalid.
func LoadText(steps []yaml.Kind, path string, text []byte, system *System) (*Scenario, error) {
	loader := newLoader(steps)
	loader.fixedSystem = system
	loader.loadText(path, text)
	if err := loader.problems.err(); err != nil {
		return nil, err
	}
	if len(loader.suite.Scenarios) == 0 {
		return nil, fmt.Errorf("%w in the text for %s", ErrNothingSelected, path)
	}
	return loader.suite.Scenarios[0], nil
}

// loadText loads the scenarios in a file's text: one, or one for each case of the matrix.
func (l *loader) loadText(path string, source []byte) {
	document, problems := yaml.Parse(path, source)
	if document != nil && !isScenario(document) {
		l.problems.addf(yaml.StartOf(path),
			"not a scenario: it has none of the keys %s; %s", strings.Join(requiredKeys, ", "), foreignYAMLHint)
		return
	}
	if document == nil && !strings.Contains(string(source), "scenario:") {
		for _, problem := range problems {
			l.problems.addf(problem.At, "%s. If it is not a scenario: %s", problem.Message, foreignYAMLHint)
		}
		return
	}
	l.problems.add(problems)
	if document == nil {
		return
	}
	lines := strings.Split(string(source), "\n")
	for _, matrixCase := range matrixCases(document, len(source), &l.problems) {
		l.loadScenario(path, matrixCase, lines)
	}
}

// requiredKeys are the keys that every scenario has. A file with none of them is probably another program's.
var requiredKeys = []string{"scenario", "title", "system", "steps"}

// foreignYAMLHint is the advice if another program's YAML file is among the scenarios. lostreply doesn't just ignore
// such a file, because it could be a scenario with errors.
const foreignYAMLHint = "every YAML file beside " + SystemFile + " and below is read as a scenario. Put " +
	SystemFile + " and the scenarios into a folder of their own; `folder: ..` then runs a " +
	"program in the parent folder"

// isScenario reports whether the document has at least one key that every scenario has.
func isScenario(document *yaml.Document) bool {
	return slices.ContainsFunc(requiredKeys, func(key string) bool {
		return child(document.Root(), key) != nil
	})
}

// loadScenario decodes and validates one scenario, which is one case of the file's matrix.
func (l *loader) loadScenario(path string, one matrixCase, source []string) {
	scenario := &Scenario{File: path, Case: one.name, Source: source, document: one.document.Root()}
	name := yaml.Text{At: yaml.StartOf(path)}
	if node := child(scenario.document, "system"); node != nil {
		name = yaml.Text{Value: node.Value, At: one.document.PositionOf(node)}
	}
	system, document := l.systemOf(path, name), one.document
	if system != nil {
		document = system.variables.fill(document, &l.problems)
	}
	problems := yaml.Decode(document, scenario, l.steps...)
	l.problems.add(problems)
	scenario.Title = plain.Line(scenario.Title)
	if scenario.System = system; system == nil {
		return
	}
	scenario.Version = versionOf(scenario.document, scenario.System.document)
	key := scenario.System.File + "\x00" + scenario.Name()
	if first, taken := l.positions[key]; taken {
		l.problems.addf(scenario.ID.At, "a second scenario is called %s: the first is at %s", scenario.Name(), first)
	} else {
		l.positions[key] = scenario.ID.At
	}
	scenario.Steps = Expanded(system, scenario.Steps)
	scenario.validate(&l.problems, len(problems) == 0 && scenario.System.decoded)
	l.suite.Scenarios = append(append(l.suite.Scenarios, scenario), scenario.variantCases()...)
}

// systemOf finds the system file of a scenario in its directory or in one above. The file may be a link to another
// directory's system file.
func (l *loader) systemOf(path string, name yaml.Text) *System {
	if l.fixedSystem != nil {
		return l.fixedSystem
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		l.problems.addf(name.At, "can't locate %s: %v", path, err)
		return nil
	}
	var otherNames []string
	for folder := filepath.Dir(abs); ; folder = filepath.Dir(folder) {
		file := filepath.Join(folder, SystemFile)
		if _, err := os.Stat(file); err == nil {
			file = ResolveLink(file)
			system := l.loadSystem(relative(file))
			if system == nil || system.Name.Value == name.Value {
				return system
			}
			otherNames = append(otherNames, system.Name.Value)
		}
		if folder == filepath.Dir(folder) {
			break
		}
	}
	switch {
	case len(otherNames) > 0 && name.Value == "": // the decoder has reported it
	case len(otherNames) > 0:
		l.problems.addf(name.At, "%s", yaml.Unknown("system", name.Value, otherNames))
	default:
		l.problems.addf(name.At, "no %s in the scenario's folder or in one above", SystemFile)
	}
	return nil
}

// loadSystem loads a system file once. It returns nil if the file can't be read or parsed.
func (l *loader) loadSystem(file string) *System {
	if system, loaded := l.systems[file]; loaded {
		return system
	}
	system := l.decodeSystem(file)
	if l.systems[file] = system; system == nil {
		return nil
	}
	system.IsDraft = l.draft != nil
	system.addJobPrograms(&l.problems)
	system.completePrograms(&l.problems)
	system.completeServices(&l.problems)
	system.validate(&l.problems)
	if l.draft == nil {
		l.problems.add(system.ValidateQueries())
	}
	l.suite.Systems = append(l.suite.Systems, system)
	return system
}

// decodeSystem returns nil if the file can't be read.
func (l *loader) decodeSystem(file string) *System {
	source, err := l.draft, error(nil)
	if source == nil {
		source, err = input.ReadConfig(file)
	}
	if err != nil {
		l.problems.addf(yaml.StartOf(file), "can't be read: %v", err)
		return nil
	}
	document, problems := yaml.Parse(file, source)
	if len(problems) > 0 {
		l.problems.add(problems)
		return nil
	}
	system := &System{File: file, Folder: filepath.Dir(file), document: document.Root()}
	before := len(l.problems.list)
	system.readVariables(document, &l.problems)
	system.secrets = system.secrets.Except(string(source))
	filled := system.variables.fill(document, &l.problems)
	if len(l.problems.list) > before { // without the values, more errors would follow
		return nil
	}
	problems = yaml.Decode(filled, system)
	l.problems.add(problems)
	system.decoded = len(problems) == 0
	return system
}

// FilesBelow returns the scenario files below a directory, in natural order.
func FilesBelow(folder string) ([]string, error) {
	var files []string
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() {
			if path != folder && isIgnoredFolder(name) {
				return filepath.SkipDir
			}
			return nil
		}
		if IsYAML(name) && name != SystemFile && !isServiceFile(path) {
			files = append(files, path)
		}
		return nil
	})
	slices.SortStableFunc(files, naturalOrder)
	return files, err
}

// isIgnoredFolder returns true for directories that are never searched for scenarios.
func isIgnoredFolder(folder string) bool {
	switch folder {
	case "node_modules", mutationsFolder, evidenceFolder:
		return true
	default:
		return strings.HasPrefix(folder, ".")
	}
}

// IsYAML reports whether a file's extension is .yaml or .yml, in any case.
func IsYAML(name string) bool {
	extension := strings.ToLower(filepath.Ext(name))
	return extension == ".yaml" || extension == ".yml"
}

// similarFileHint returns the end of the message for a missing file. It names a file with a similar name, if there is
// one.
func similarFileHint(path string) string {
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return ""
	}
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	if near, ok := yaml.Nearest(filepath.Base(path), names); ok {
		return fmt.Sprintf("; did you mean %s?", filepath.Join(filepath.Dir(path), near))
	}
	return ""
}

// absolute returns the absolute path, or the path itself if that can't be found out.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// relative returns a path relative to the working directory, if it is below that.
func relative(path string) string {
	workDir, err := os.Getwd()
	if err != nil {
		return path
	}
	rel, err := filepath.Rel(workDir, path)
	if err != nil || strings.HasPrefix(rel, "..") {
		return path
	}
	return rel
}

// ResolveLink returns the target of a link, or the file itself if it is not a link. The paths in a linked system file
// are relative to the target's directory, not to the link's.
func ResolveLink(file string) string {
	if target, err := os.Readlink(file); err == nil {
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(file), target)
		}
		return target
	}
	return file
}

// numberOrText matches a number, or the text before the next number.
var numberOrText = regexp.MustCompile(`\d+|\D+`)

// naturalOrder compares names like a reader: T2 comes before T10. The result is as for cmp.Compare.
func naturalOrder(a, b string) int {
	return slices.CompareFunc(numberOrText.FindAllString(a, -1), numberOrText.FindAllString(b, -1), comparePart)
}

// comparePart compares two numbers by their value, and anything else as text.
func comparePart(a, b string) int {
	if isDigit(a[0]) && isDigit(b[0]) {
		digitsA, digitsB := strings.TrimLeft(a, "0"), strings.TrimLeft(b, "0")
		return cmp.Or(cmp.Compare(len(digitsA), len(digitsB)), cmp.Compare(digitsA, digitsB), cmp.Compare(a, b))
	}
	return cmp.Compare(a, b)
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }

// problemList collects errors, so that a user sees all of them at once.
type problemList struct {
	list yaml.Problems
}

// addf adds a problem. A problem without a position is omitted if there are others: it follows from a missing key,
// which the decoder has reported.
func (p *problemList) addf(at yaml.Position, format string, arguments ...any) {
	p.add(yaml.Problems{{At: at, Message: fmt.Sprintf(format, arguments...)}})
}

// add adds problems that were found elsewhere. Like addf, it omits a problem without a position if there are
// others.
func (p *problemList) add(others yaml.Problems) {
	for _, problem := range others {
		if problem.At != (yaml.Position{}) || len(p.list) == 0 {
			p.list = append(p.list, problem)
		}
	}
}

// mustBeOneOf reports a name that is not among the valid ones. The argument what is the kind of name, such as "fact".
func (p *problemList) mustBeOneOf(what string, name yaml.Text, valid []string) {
	if !slices.Contains(valid, name.Value) {
		p.addf(name.At, "%s", yaml.Unknown(what, name.Value, valid))
	}
}

// err returns all problems as one error, or nil if there are none.
func (p *problemList) err() error { return p.list.Err() }

// Lint returns warnings about what is valid, but probably not meant.
func Lint(s *Scenario) yaml.Problems {
	if len(s.MustFail) > 0 {
		return nil // the scenario that it copies has the same warnings
	}
	warnings := problemList{list: s.warnings}
	warnTruncatedText(&warnings, s.File, s.document)
	return warnings.list.Sorted()
}

// probablyText matches a value and its comment if the comment was probably meant as part of the value. The # must have
// no space after it. After a single word, a digit must follow the #. So "see #12" and "see the #notes" match, but "see
// # a remark" and "frozen #real" don't.
var probablyText = regexp.MustCompile(`^\S+ #\d|^.* .* #[^\s#]`)

// warnTruncatedText warns of unquoted texts that end at a #.
func warnTruncatedText(warnings *problemList, file string, node *yaml.Node) {
	if node.Kind == yaml.ScalarNode && node.Style == 0 && probablyText.MatchString(node.Value+" "+node.LineComment) {
		warnings.addf(yaml.Position{File: file, Line: node.Line, Column: node.Column},
			"the text ends before %q, because a # after a space starts a comment: quote the text to keep the "+
				"rest", node.LineComment)
	}
	for _, inner := range node.Content {
		warnTruncatedText(warnings, file, inner)
	}
}

// shellOperators are words that only a shell understands.
var shellOperators = []string{"&&", "||", "|", ">", ">>", "<"}

// Lint returns warnings about what is valid, but probably not meant, or will fail on this machine.
func (s *System) Lint() yaml.Problems {
	var warnings problemList
	for _, entry := range s.Programs.Entries {
		if len(entry.Value.Command) == 0 { // a service has its own
			continue
		}
		command := entry.Value.Command[0]
		switch needed := s.RequirementsOf(&entry.Value, "").Commands; {
		case entry.Value.Composed != nil: // the command is in its image
		case s.commandMayExist(&entry.Value) || slices.Contains(needed, command.Value):
		case strings.Contains(command.Value, "/"):
			warnings.addf(command.At, "program %s: no program %s, relative to its working folder %s",
				entry.Name, command.Value, filepath.Clean(s.Path(entry.Value.Folder.Value)))
		default:
			warnings.addf(command.At, "program %s: no command %s in PATH: install it; with "+
				"needs: {commands: [%s]}, scenarios are skipped where it is missing",
				entry.Name, command.Value, command.Value)
		}
		for _, word := range entry.Value.Command {
			if slices.Contains(shellOperators, word.Value) {
				warnings.addf(word.At, "program %s: %s needs a shell, but the command runs without one: "+
					"write [sh, -c, \"… %s …\"]", entry.Name, word.Value, word.Value)
			}
		}
	}
	warnTruncatedText(&warnings, s.File, s.document)
	return warnings.list.Sorted()
}
