// Package scenario parses lostreply's YAML files (scenarios, systems, mutations), and validates them before anything is
// started.
//
// The structs in scenario.go, system.go and service.go define the file formats. Their doc tags become
// docs/reference/LANGUAGE.md. Read them first. Then read load.go, which finds and decodes the files, and plan.go, which
// validates a scenario's steps.
package scenario

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/known"
	"lostreply/harness/scenario/yaml"
)

// defaultDeadline is the longest that a step may take if the scenario sets no deadline.
const defaultDeadline = 30 * time.Second

// Scenario is one scenario file. If the file has a matrix, each combination of its values is a Scenario.
type Scenario struct {
	At         yaml.Position           `key:"-"`
	ID         yaml.Text               `key:"scenario,required" pattern:"^[A-Za-z0-9][A-Za-z0-9_.-]*$" doc:"The scenario's short name, unique in its system."`
	Title      string                  `key:"title,required" doc:"One line: what happens, and what must be true then."`
	SystemName yaml.Text               `key:"system,required" doc:"The system's name."`
	Variant    yaml.Text               `key:"variant" doc:"The variant that a negative control runs against."`
	Clock      Clock                   `key:"clock" doc:"How the clock is set. Default: as the system says."`
	Quiet      time.Duration           `key:"quiet" min:"1" doc:"The run is quiescent after this long without a new effect. Default: 2m."`
	Deadline   time.Duration           `key:"deadline" doc:"The real time that a step may take, as a guard against a hang. While the programs work, only their CPU time counts. Default: 30s."`
	Tags       []yaml.Text             `key:"tags" doc:"For --tag. A scenario tagged slow runs only if you name its path or tag."`
	Limits     []string                `key:"limits" doc:"What the scenario does not prove."`
	Matrix     yaml.Map[[]yaml.Value]  `key:"matrix" doc:"Values for ${matrix.NAME}. The scenario runs once for each combination, as ID[NAME=VALUE]."`
	Services   yaml.Map[[]ScriptEntry] `key:"services" doc:"Stubbed responses for calls, such as stripe.pay."`
	Ends       string                  `key:"ends" enum:"now" doc:"Run expect at once, even if workers are still busy."`
	Faults     *Search                 `key:"faults" doc:"Search: run the steps once for each fault at each injection point. The value is transient, a list of kinds, or a mapping."`
	Horizon    time.Duration           `key:"horizon" min:"1" doc:"With faults: how long every run lasts after its fault, apart from its advance steps. Default: 23h."`
	SafetyOnly bool                    `key:"safety_only" doc:"With faults: the checks only forbid damage, so they may hold before any work is done."`
	Steps      []Step                  `key:"steps,required" doc:"The steps, in order."`
	Expect     []Step                  `key:"expect" doc:"Checks at the end, which all read the same snapshot. A run step there is a check too."`

	// File is the path of the scenario file.
	File string `key:"-"`
	// Case names the combination of the matrix, such as "reply=hang". It is empty without a matrix.
	Case string `key:"-"`
	// Source holds the lines of the file.
	Source []string `key:"-"`
	// Version is a hash of what the scenario does and checks. See versionOf.
	Version string `key:"-"`
	// MustFail are the titles of the checks that must fail. It is set if the scenario is a copy that runs against a
	// variant (see variantCases). All other checks must pass.
	MustFail []string `key:"-"`
	// Known has the accepted failures of this case, from the file beside the scenario.
	Known []known.Entry `key:"-"`
	// Day replaces the coming Tuesday as the day of a start that has no date, to repeat an earlier run.
	Day time.Time `key:"-"`
	// NotesPolls makes the stores keep the workers' queries, from which `init` generates a job.
	NotesPolls bool `key:"-"`
	// IsRunOfSearch is true for each run that a search generates, including the one without a fault.
	IsRunOfSearch bool `key:"-"`
	// FactColumns has the columns that each fact has had in a search's run without a fault, if a `never` has read it.
	FactColumns map[string][]string `key:"-"`
	// ServerPorts has the localhost ports on which the programs have listened in a search's run without a fault.
	ServerPorts []uint16 `key:"-"`
	// MaxWait overrides the default of WaitLimit. Only `init` sets it.
	MaxWait time.Duration `key:"-"`
	// System is the system that the scenario is for.
	System *System `key:"-"`

	planned  *planResult
	document *yaml.Node    // the outermost mapping, with the values of the matrix put in
	warnings yaml.Problems // for lint
}

// Name returns the scenario's short name, with its combination of the matrix.
func (s *Scenario) Name() string {
	if s.Case == "" {
		return s.ID.Value
	}
	return s.ID.Value + "[" + s.Case + "]"
}

// HasTag reports whether the scenario has the tag.
func (s *Scenario) HasTag(tag string) bool {
	return slices.ContainsFunc(s.Tags, func(t yaml.Text) bool { return t.Value == tag })
}

// SlowTag marks scenarios that run only if a user names their path or tag.
const SlowTag = "slow"

// IsSlow reports whether the scenario has the SlowTag.
func (s *Scenario) IsSlow() bool { return s.HasTag(SlowTag) }

// StepTimeout returns the longest that a step of the scenario may take.
func (s *Scenario) StepTimeout() time.Duration {
	return cmp.Or(s.Deadline, defaultDeadline)
}

// Step is one step of a scenario. Kind is its key in the file, such as "kill", and Action holds the values below
// the key.
type Step struct {
	At     yaml.Position
	Kind   string
	Action Action
	// IsOfWorkload is true for a step that every run of a search executes, as opposed to a step of its fault.
	IsOfWorkload bool
}

// Action is the validation interface of a step. The implementations are in package step, which imports this package, so
// Load takes them as an argument to avoid an import cycle.
type Action interface {
	// Plan reports the step's errors, and notes what later steps must know.
	Plan(p *Plan)
}

// Clone returns the step with a shallow copy of its action. Planning a scenario changes its steps, so scenarios must
// not share them.
func (s Step) Clone() Step {
	copied := reflect.New(reflect.TypeOf(s.Action).Elem())
	copied.Elem().Set(reflect.ValueOf(s.Action).Elem())
	s.Action = copied.Interface().(Action)
	return s
}

// DecodeStrict decodes a step: a mapping of one key, its kind.
func (s *Step) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	s.At = dec.PositionOf(node)
	name, body := yaml.DecodeOneKey(dec, node, dec.Kinds())
	s.Kind = name
	s.Action, _ = body.(Action)
}

// Encoded returns the YAML form: the mapping of one key.
func (s Step) Encoded() any {
	return yaml.Map[Action]{Entries: []yaml.Entry[Action]{{Name: s.Kind, Value: s.Action}}}
}

// StrictSchema returns the JSON Schema for a step.
func (Step) StrictSchema(g *yaml.Generator) map[string]any { return g.OneKey(g.Kinds()) }

// maxStepLines is how many lines of a step are shown.
const maxStepLines = 8

// StepText returns the lines of the step at a position, as they are in the file. It returns nil if no step begins
// there.
func (s *Scenario) StepText(at yaml.Position) []string {
	if at.File != s.File || at.Line < 1 || at.Line > len(s.Source) {
		return nil
	}
	first := s.Source[at.Line-1]
	indent := indentOf(first)
	if !strings.HasPrefix(first[indent:], "- ") {
		return nil
	}
	lines := []string{first[indent:]}
	for _, line := range s.Source[at.Line:] {
		if strings.TrimSpace(line) == "" || indentOf(line) <= indent {
			break
		}
		if len(lines) == maxStepLines {
			return append(lines, "  …")
		}
		lines = append(lines, line[indent:])
	}
	return lines
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

// proseKeys are the keys that don't change what a scenario does or checks.
var proseKeys = map[string]bool{"title": true, "tags": true, "limits": true}

// definitionKeys are the parts of a system file that define names which scenarios use.
var definitionKeys = []string{"facts", "events", "services", "jobs"}

// versionOf returns a hash of what a scenario does and checks. Two results can be compared if their hashes are
// equal. The hash includes the facts, events, services and jobs that the scenario uses, but no layout, comments or
// prose. Each case of a matrix has its own hash.
func versionOf(root, system *yaml.Node) string {
	sum := sha256.New()
	names := map[string]bool{}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if key := root.Content[i]; !proseKeys[key.Value] {
			digest(sum, key)
			digest(sum, root.Content[i+1])
			collectNames(names, root.Content[i+1])
		}
	}
	for _, part := range definitionKeys {
		section := child(system, part)
		if section == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(names)) {
			if definition := child(section, name); definition != nil {
				fmt.Fprintf(sum, "%s %q ", part, name)
				digest(sum, definition)
			}
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
}

// collectNames adds every string under node to names, because any of them may be a reference to a name.
func collectNames(names map[string]bool, node *yaml.Node) {
	if node.Kind == yaml.ScalarNode {
		service, _, _ := strings.Cut(node.Value, ".") // push.send is a call of push
		names[node.Value], names[service] = true, true
	}
	if never := child(node, "never"); never != nil { // its queries name facts in their text
		text := never.Value + " " + cmp.Or(child(node, "of"), never).Value
		for _, name := range history.NamesIn(text) {
			names[name] = true
		}
	}
	for _, inner := range node.Content {
		collectNames(names, inner)
	}
}

// digest writes a node to the hash.
func digest(sum io.Writer, node *yaml.Node) {
	fmt.Fprintf(sum, "%d %s %q [", node.Kind, node.ShortTag(), node.Value) // writing to a hash can't fail
	for _, inner := range node.Content {
		digest(sum, inner)
	}
	fmt.Fprint(sum, "]")
}

// matrixCase is one combination of a scenario's matrix. Its document has the values in place of the placeholders.
type matrixCase struct {
	name     string
	document *yaml.Document
}

// matrixPrefix begins the placeholders for parameters of the matrix: ${matrix.NAME}.
const matrixPrefix = "matrix."

// maxCases is the greatest number of combinations. More are probably an error.
const maxCases = 256

// matrixCases returns a case for each combination of the matrix. Without a matrix, there is one case with no name.
// size is that of the file, in bytes.
func matrixCases(document *yaml.Document, size int, problems *problemList) []matrixCase {
	matrix := child(document.Root(), "matrix")
	if matrix == nil || matrix.Kind != yaml.MappingNode {
		validateMatrixPlaceholders(document, document.Root(), nil, problems)
		return []matrixCase{{document: document}}
	}
	combinations := []map[string]*yaml.Node{{}}
	labels := map[*yaml.Node]string{}
	var names []string
	for i := 0; i+1 < len(matrix.Content); i += 2 {
		name, values := matrix.Content[i].Value, matrix.Content[i+1]
		at := document.PositionOf(values)
		if values.Kind != yaml.SequenceNode || len(values.Content) == 0 {
			problems.addf(at, "matrix parameter %s: expected a list of values", name)
			return nil
		}
		if duplicate := labelValues(values.Content, labels); duplicate != nil {
			problems.addf(document.PositionOf(duplicate), "matrix parameter %s: a second value is called %s",
				name, labels[duplicate])
			return nil
		}
		count := len(combinations) * len(values.Content)
		if count > maxCases {
			problems.addf(at, "the matrix has more than %d combinations, which is lostreply's limit", maxCases)
			return nil
		}
		if count*size > input.MaxConfigBytes { // each case is a copy of the file
			problems.addf(at, "%d combinations of this file are %v", count, input.ErrTooLarge)
			return nil
		}
		names = append(names, name)
		combinations = product(combinations, name, values.Content)
	}
	result := make([]matrixCase, 0, len(combinations))
	for _, combination := range combinations {
		root := substitute(document.Root(), combination)
		validateMatrixPlaceholders(document, root, names, problems)
		result = append(result, matrixCase{
			name: caseName(names, combination, labels), document: document.WithRoot(root),
		})
	}
	return result
}

// product extends each combination by each value of one more parameter.
func product(combinations []map[string]*yaml.Node, name string, values []*yaml.Node) []map[string]*yaml.Node {
	var all []map[string]*yaml.Node
	for _, combination := range combinations {
		for _, value := range values {
			extended := maps.Clone(combination)
			extended[name] = value
			all = append(all, extended)
		}
	}
	return all
}

// labelValues adds a label for each value of a parameter to labels. The names of cases use these labels. A label is the
// value's text. For a list, a mapping or a string of several lines, it is the value's position, from 1. If two values
// get the same label, their cases would have the same name. labelValues then returns the second value, otherwise nil.
func labelValues(values []*yaml.Node, labels map[*yaml.Node]string) *yaml.Node {
	taken := map[string]bool{}
	for i, value := range values {
		labels[value] = value.Value
		if value.Kind != yaml.ScalarNode || strings.ContainsAny(value.Value, "\n\r\x00") {
			labels[value] = strconv.Itoa(i + 1)
		}
		if taken[labels[value]] {
			return value
		}
		taken[labels[value]] = true
	}
	return nil
}

// caseName returns the name of a case, such as "reply=hang,kind=http".
func caseName(names []string, combination map[string]*yaml.Node, labels map[*yaml.Node]string) string {
	parts := make([]string, 0, len(names))
	for _, name := range names {
		parts = append(parts, fmt.Sprintf("%s=%s", name, labels[combination[name]]))
	}
	return strings.Join(parts, ",")
}

// child returns the value of a key, or nil.
func child(mapping *yaml.Node, key string) *yaml.Node {
	if mapping.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return mapping.Content[i+1]
		}
	}
	return nil
}

// substitute copies a tree, with the values in place of their placeholders. If a scalar is only ${matrix.NAME}, it
// becomes the value with its type. Within a longer text, the placeholder becomes the value's text. Positions stay
// as in the file.
func substitute(node *yaml.Node, combination map[string]*yaml.Node) *yaml.Node {
	copied := *node
	if node.Kind == yaml.ScalarNode {
		for name, value := range combination {
			placeholder := "${" + matrixPrefix + name + "}"
			if node.Value == placeholder {
				replaced := *value
				replaced.Line, replaced.Column = node.Line, node.Column
				return &replaced
			}
			copied.Value = strings.ReplaceAll(copied.Value, placeholder, value.Value)
		}
		return &copied
	}
	copied.Content = make([]*yaml.Node, len(node.Content))
	for i, inner := range node.Content {
		copied.Content[i] = substitute(inner, combination)
	}
	return &copied
}

// validateMatrixPlaceholders reports placeholders for parameters that the matrix does not have.
func validateMatrixPlaceholders(document *yaml.Document, node *yaml.Node, names []string, problems *problemList) {
	for _, name := range Placeholders(node.Value) {
		if parameter, ok := strings.CutPrefix(name, matrixPrefix); ok {
			problems.addf(document.PositionOf(node), "%s", yaml.Unknown("matrix parameter", parameter, names))
		}
	}
	for _, inner := range node.Content {
		validateMatrixPlaceholders(document, inner, names, problems)
	}
}
