package upgrade_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
	"go.yaml.in/yaml/v3"

	"lostreply/harness/upgrade"
)

var update = flag.Bool("update", false, "write what each file becomes into the archive")

// TestRewrite upgrades each NAME.old in the archives and compares it with NAME.new. The upgrade must be idempotent, and
// give the same result with the old and the new system file.
func TestRewrite(t *testing.T) {
	archives, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(archives) == 0 {
		t.Fatalf("no archives: %v", err)
	}
	for _, path := range archives {
		archive, err := txtar.ParseFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files := map[string]*txtar.File{}
		for i, file := range archive.Files {
			files[file.Name] = &archive.Files[i]
		}
		oldSystem := root(t, files["system.old"].Data)
		for _, file := range archive.Files {
			name, old := strings.CutSuffix(file.Name, ".old")
			if !old {
				continue
			}
			became := rewrite(t, file.Data, oldSystem)
			if *update {
				files[name+".new"].Data = became
			}
			want := files[name+".new"].Data
			newSystem := root(t, files["system.new"].Data)
			for what, got := range map[string][]byte{
				"": became, " under the new system": rewrite(t, file.Data, newSystem),
				" once more": rewrite(t, want, newSystem),
			} {
				if difference := cmp.Diff(string(want), string(got)); difference != "" {
					t.Errorf("%s: %s%s (-want +got):\n%s", path, file.Name, what, difference)
				}
			}
			if at, now := upgrade.Needed(root(t, want)); at != nil {
				t.Errorf("%s: %s.new:%d: still old: %s", path, name, at.Line, now)
			}
		}
		if *update {
			if err := os.WriteFile(path, txtar.Format(archive), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func rewrite(t *testing.T, source []byte, system *yaml.Node) []byte {
	t.Helper()
	written, err := upgrade.Rewrite(source, system)
	if err != nil {
		t.Fatal(err)
	}
	return written
}

func root(t *testing.T, source []byte) *yaml.Node {
	t.Helper()
	var document yaml.Node
	if err := yaml.Unmarshal(source, &document); err != nil {
		t.Fatalf("%v in\n%s", err, source)
	}
	return document.Content[0]
}
