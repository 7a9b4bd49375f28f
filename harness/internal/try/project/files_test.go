package project

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"lostreply/harness/scenario"
)

func TestSaveNeverReplacesAnEditedTest(t *testing.T) {
	dir, err := OpenDir(t.TempDir(), false)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"faults: [killed]\n", "faults: [killed, outage]\n"} {
		if err := dir.Save("a", "# why\n", text); err != nil {
			t.Fatal(err)
		}
	}
	written, _ := os.ReadFile(dir.FileOf("a"))
	edited := string(written) + "# ticket 7\n"
	if err := os.WriteFile(dir.FileOf("a"), []byte(edited), 0o644); err != nil {
		t.Fatal(err)
	}
	err = dir.Save("a", "# why\n", "faults: [race]\n")
	if now, _ := os.ReadFile(dir.FileOf("a")); err == nil || string(now) != edited {
		t.Errorf("got the error %v, and the file is now:\n%s", err, now)
	}
}

func TestSavedTestsAreFoundAfterTheyWereMoved(t *testing.T) {
	const description = "system: shop\nprograms: {worker: {command: [sh]}}\n"
	dir := &Dir{path: projectWith(t, map[string]string{
		"system.yaml": description, "a.yml": savedTestNamed("a"), "billing/b.yaml": savedTestNamed("b"),
		"other/system.yaml": description, "other/billing/c.yaml": savedTestNamed("c"),
	})}
	system, err := scenario.LoadSystem(dir.path)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, test := range dir.SavedTests(system) {
		names = append(names, test.Name())
	}
	if !slices.Equal(names, []string{"a", "b"}) {
		t.Errorf("found %v, want a and b", names)
	}
}
func projectWith(t *testing.T, files map[string]string) (root string) {
	t.Helper()
	root = t.TempDir()
	for name, content := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return root
}
func savedTestNamed(name string) string {
	return "scenario: " + name + "\ntitle: t\nsystem: shop\nfinding: {faults: [killed]}\n"
}
