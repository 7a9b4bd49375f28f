package docs

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"
)

// schemaIn compiles a published schema. Package selftest can't, because its test binary also runs as lostreply, and the
// library would add 17 ms to each of those starts.
func schemaIn(t *testing.T, file string) *jsonschema.Schema {
	t.Helper()
	schema, err := jsonschema.NewCompiler().Compile(filepath.Join(moduleRoot(t), file))
	if err != nil {
		t.Fatal(err)
	}
	return schema
}

// TestSchema validates files against the schema, as an editor would. Our own files must pass, and malformed ones must
// fail.
func TestSchema(t *testing.T) {
	schema := schemaIn(t, "docs/schema.json")
	accepts := func(path string) error {
		var value any
		text, err := os.ReadFile(path)
		if err == nil {
			err = yaml.Unmarshal(text, &value)
		}
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		return schema.Validate(value)
	}
	count := 0
	err := filepath.WalkDir(
		filepath.Join(moduleRoot(t), "scenarios"),
		func(path string, entry os.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".yaml" {
				return err
			}
			count++
			if err := accepts(path); err != nil {
				t.Errorf("the schema refuses %s: %v", path, err)
			}
			return nil
		},
	)
	if err != nil {
		t.Fatal(err)
	}
	if count < 100 {
		t.Errorf("only %d files were judged", count)
	}
	bad := t.TempDir()
	invalid := txtar.Parse([]byte(read(t, "harness/selftest/testdata/invalid-files.txtar")))
	if err := txtar.Write(invalid, bad); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		"unknown-key", "wrong-type", "missing-key", "bad-id", "unknown-step",
		"text", "no-steps", "script", "contracts/system", "unknown-system-key/system", "types/system",
	} {
		if accepts(filepath.Join(bad, name+".yaml")) == nil {
			t.Errorf("the schema accepts %s", name)
		}
	}
}
