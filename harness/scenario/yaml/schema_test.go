package yaml_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"lostreply/harness/scenario/yaml"
)

// compileSchema compiles a generated schema with a library, which also checks that it is a valid schema.
func compileSchema(t *testing.T, source []byte) *jsonschema.Schema {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(source))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("sample.json", document); err != nil {
		t.Fatal(err)
	}
	schema, err := compiler.Compile("sample.json")
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

// instance converts a YAML file into a value for the library.
func instance(t *testing.T, source string) any {
	t.Helper()
	var value yaml.Value
	if err := yaml.Load("instance", []byte(source), &value).Err(); err != nil {
		t.Fatalf("not a plain value: %v", err)
	}
	encoded, err := json.Marshal(value.Plain())
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := jsonschema.UnmarshalJSON(bytes.NewReader(encoded))
	if err != nil {
		t.Fatal(err)
	}
	return decoded
}

// judge reports whether Decode accepts a file. The schema must agree.
func judge(t *testing.T, schema *jsonschema.Schema, source string) (accepted bool) {
	t.Helper()
	decoding := yaml.Load("f", []byte(source), new(sample)).Err()
	validation := schema.Validate(instance(t, source))
	if (decoding == nil) != (validation == nil) {
		t.Errorf("the verdicts on\n%s\ndiffer\nDecode: %v\nschema: %v",
			source, decoding, validation)
	}
	return decoding == nil
}

func TestTheSchemaAcceptsWhatDecodeAccepts(t *testing.T) {
	schema := compileSchema(t, yaml.Schema(sample{}, "Sample", "", ""))
	if !judge(t, schema, string(readTestdata(t, "good.yaml"))) {
		t.Error("the good file is refused")
	}
	if judge(t, schema, "kind: http\n") {
		t.Error("a file without its required key is accepted")
	}
	fragments := []string{
		`5`,
		`0`,
		`-1`,
		`1000`,
		`1001`,
		`1.5`,
		`1.5e-1`,
		`true`,
		`null`,
		`text`,
		`""`,
		`"5"`,
		`/x`,
		`3s`,
		`3001ms`,
		`1h2m3.5s`,
		`-3s`,
		`3`,
		`s`,
		`http`,
		`smtp`,
		`htp`,
		`hang`,
		`reset`,
		`[]`,
		`[fast]`,
		`[fast, slow]`,
		`[slwo]`,
		`[5]`,
		`[[]]`,
		`[null]`,
		`{}`,
		`{a: b}`,
		`{a: 5}`,
		`{a: {sql: x}}`,
		`{a: {sql: 5}}`,
		`{a/b: {sql: x}}`,
		`{"": {sql: x}}`,
		`{a: {sql: x, b: 1}}`,
		`{a: {}}`,
		`{status: 200}`,
		`{status: x}`,
		`{status: 200, x: 1}`,
		`[{run: {program: x}}]`,
		`[{kill: {worker: x}}]`,
		`[{run: {}}]`,
		`[{kil: {}}]`,
		`[{}]`,
		`[{run: {program: x}, kill: {worker: x}}]`,
		`[{run: null}]`,
		`[run]`,
		`{fact: x}`,
		`{journal: x}`,
		`{fact: x, journal: x}`,
		`{fact: x, within: 3s}`,
		`{fact: x, until: x}`,
		`{fact: x, until: x, within: 3s}`,
		`{fact: x, note: x}`,
		`{fact: x, zzz: x}`,
		`{within: 3s}`,
		`{program: x}`,
		`{program: x, inner: {}}`,
		`{program: x, inner: {program: x}}`,
		`{program: 5}`,
	}
	verdicts := map[bool]int{}
	for _, key := range []string{
		"program", "kind", "state", "path", "nth", "big", "accept", "lease", "tags",
		"headers", "facts", "expected", "row", "reply", "steps", "subject", "inner", "zzz",
	} {
		for _, fragment := range fragments {
			source := fmt.Sprintf("%s: %s\n", key, fragment)
			if key != "program" {
				source = "program: x\n" + source
			}
			verdicts[judge(t, schema, source)]++
		}
	}
	// The test needs many files of both kinds.
	if verdicts[true] < 100 || verdicts[false] < 500 {
		t.Errorf("%d files accepted, %d refused: too few of one", verdicts[true], verdicts[false])
	}
}

func TestAPlaceholderStandsForAScalar(t *testing.T) {
	source := yaml.Schema(sample{}, "Sample", "", `^\$\{m\.[a-z]+\}$`)
	schema := compileSchema(t, source)
	for file, want := range map[string]bool{
		"program: x\nlease: ${m.lease}\nnth: ${m.nth}\nkind: ${m.kind}\naccept: ${m.a}\n": true,
		"program: x\ntags: [\"${m.tag}\"]\n":                                              true,
		"program: x\nlease: ${m.lease}s\n":                                                false,
		"program: x\nlease: ${n.lease}\n":                                                 false,
		"program: x\nsteps: ${m.steps}\n":                                                 false,
	} {
		if err := schema.Validate(instance(t, file)); (err == nil) != want {
			t.Errorf("accepted = %v, expected %v, for\n%s\n%v", err == nil, want, file, err)
		}
	}
}

func TestSchemaReflectsStructTags(t *testing.T) {
	type program struct {
		Build string        `key:"build,required" doc:"How <it> is built." pattern:"^[a-z]+$"`
		Lease time.Duration `key:"lease"`
	}
	want := string(readTestdata(t, "schema.json"))
	got := string(yaml.Schema(program{}, "Program", "A program.", ""))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the schema differs (-want +got):\n%s", diff)
	}
}
