package scenario_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// No text may make the loader panic.
func FuzzLoadText(f *testing.F) {
	const head = "scenario: a\ntitle: t\nsystem: dispatcher\n"
	f.Add(head + "matrix: {a: &m [*m]}\nsteps: [{start: {program: work}}]\n")
	f.Add(head + "steps: &s [{concurrently: *s}]\nexpect: [{check: {fact: f, count: 1, known: [{was: &r [*r], reason: x}]}}]\n")
	f.Add(head + "faults: race\nsteps:\n- start: {program: work}\n- concurrently:\n  - send: {to: work, post: /}\n" +
		"  - advance: {by: 1m}\nexpect:\n- any: {a: [{title: t, never: calls, of: calls}], b: [{journal: push, count: 1}]}\n")
	f.Add(head + "steps:\n- start: {program: work}\n" +
		"- breakpoint: {worker: work, event: commit, phase: reply}\n- kill: {worker: work}\n")
	system, err := scenario.LoadSystem("../../scenarios/dispatcher")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(_ *testing.T, text string) {
		if loaded, err := scenario.LoadText(step.All(), "a.yaml", []byte(text), system); err == nil {
			scenario.Lint(loaded)
		}
	})
}

// fuzzedFiles are the files of a valid project, one of each kind that the loader reads.
var fuzzedFiles = [][2]string{
	{"system.yaml", "system: s\ncompose: .compose/a.yaml\ndatabases: {main: {setup: [w]}}\nredis: {}\n" +
		"services: {stripe: {}, push: {calls: {send: {post: /send}}}}\n" +
		"programs: {p: {command: [sh, -c, '${env.A}'], args: {n: {type: integer, default: 1}}}, w: {service: web}}\n" +
		"jobs: {j: {command: env}}\nfacts: {f: {sql: select 1}}\nvariants: {v: {env: {A: b}}}\n"},
	{"a.yaml", scenarioWith("a", "matrix: {n: [1, 2]}")},
	{"a.known", "known: [{case: n=1, check: p ended, was: exit 1, faults: [without a fault]}]"},
	{"services/acme.yaml", "host: acme.example\ncalls: {get: {get: '/a/{id}', answer: {body: {a: 1}}}}\n"},
	{".compose/a.yaml", "services: {web: {image: web, ports: ['${PORT:-80}'], environment: [A], volumes: ['.:/app']}}"},
	{".env", "export A=\"b\\n${C}\" # d\n"},
}

// lintWith lints fuzzedFiles, with another text in one of them.
func lintWith(t *testing.T, index uint8, text string) error {
	var files []string
	for _, each := range fuzzedFiles {
		files = append(files, each[:]...)
	}
	files[int(index)%len(fuzzedFiles)*2+1] = text
	suite, err := scenario.Load(step.All(), folderOf(t, files...))
	if err != nil {
		return err
	}
	for _, each := range suite.Scenarios {
		scenario.Lint(each)
		each.System.Lint()
	}
	return nil
}

// No file of a project may make the loader or the linter panic.
func FuzzLint(f *testing.F) {
	for i, each := range fuzzedFiles {
		f.Add(uint8(i), each[1])
	}
	services, _ := filepath.Glob("services/*.yaml")
	for _, each := range services {
		text, _ := os.ReadFile(each)
		f.Add(uint8(3), "host: acme.example\n"+hostLine.ReplaceAllString(string(text), ""))
	}
	f.Fuzz(func(t *testing.T, index uint8, text string) { _ = lintWith(t, index, text) })
}

var hostLine = regexp.MustCompile(`(?m)^host:.*`)

// A fuzzer that changes bytes seldom keeps the YAML valid. This puts each kind of value at each place instead.
func TestNoValueMakesLintPanic(t *testing.T) {
	for i, file := range fuzzedFiles {
		if err := lintWith(t, uint8(i), file[1]); err != nil {
			t.Fatalf("the unchanged files are invalid, so most of the loader would not run: %v", err)
		}
		var root yaml.Node
		if yaml.Unmarshal([]byte(file[1]), &root) != nil {
			continue
		}
		for _, node := range nodesBelow(&root) {
			original := *node
			for _, value := range []string{"null", "''", "-1", "[]", "[[]]", "{}", "{a: null}"} {
				var other yaml.Node
				_ = yaml.Unmarshal([]byte(value), &other)
				*node = *other.Content[0]
				text, _ := yaml.Marshal(&root)
				_ = lintWith(t, uint8(i), string(text))
			}
			*node = original
		}
	}
}

// nodesBelow returns the values in a tree, without the keys.
func nodesBelow(node *yaml.Node) (all []*yaml.Node) {
	for i, inner := range node.Content {
		if node.Kind != yaml.MappingNode || i%2 == 1 {
			all = append(append(all, inner), nodesBelow(inner)...)
		}
	}
	return all
}

func TestAFileThatIsTooLargeIsRefused(t *testing.T) {
	padding := "\n#" + strings.Repeat("x", input.MaxConfigBytes)
	for i, file := range fuzzedFiles {
		err := lintWith(t, uint8(i), file[1]+padding)
		if err == nil || !strings.Contains(err.Error(), file[0]+" is larger than lostreply's limit of 4 MiB") {
			t.Errorf("%s: %v", file[0], err)
		}
	}
	err := lintWith(t, 1, fuzzedFiles[1][1]+padding[:input.MaxConfigBytes/2])
	if err == nil || !strings.Contains(err.Error(), "2 combinations of this file are larger than") {
		t.Errorf("a matrix: %v", err)
	}
}
