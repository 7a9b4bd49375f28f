package selftest

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"
)

// TestSchema validates files against the printed schema, as an editor would. Our own files must pass, and malformed
// ones must fail.
func TestSchema(t *testing.T) {
	t.Parallel()
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(
		call(t, "schema", "all").expectStatus(t, 0).stdout))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("all.json", document); err != nil {
		t.Fatal(err)
	}
	schema, err := compiler.Compile("all.json")
	if err != nil {
		t.Fatal(err)
	}
	accepts := func(path string) error {
		var value any
		if err := yaml.NewDecoder(bytes.NewReader([]byte(readFile(t, path)))).Decode(&value); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		return schema.Validate(value)
	}
	count := 0
	err = filepath.WalkDir("../../scenarios", func(path string, entry os.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".yaml" {
			return err
		}
		count++
		if err := accepts(path); err != nil {
			t.Errorf("the schema refuses %s: %v", path, err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if count < 100 {
		t.Errorf("only %d files were judged", count)
	}
	bad := unpack(t, "invalid-files")
	for _, name := range []string{
		"unknown-key", "wrong-type", "missing-key", "bad-id", "unknown-step",
		"text", "no-steps", "script", "contracts/system", "unknown-system-key/system", "types/system",
	} {
		if accepts(filepath.Join(bad, name+".yaml")) == nil {
			t.Errorf("the schema accepts %s", name)
		}
	}
}
