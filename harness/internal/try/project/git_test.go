package project

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTouch(t *testing.T) {
	top := realPath(t.TempDir())
	onStack := filepath.Join(top, "worker.py")
	between := filepath.Join(top, "common", "__init__.py")
	must(t, os.Mkdir(filepath.Dir(between), 0o755))
	must(t, os.WriteFile(between, []byte("from .errors import *"), 0o644))
	for _, c := range []struct {
		name, text, changed string
		want                bool
	}{
		{"the file itself", "", "worker.py", true},
		{"an import", "from keys import of", "keys.py", true},
		{"an import of several lines", "from . import (\n    keys,\n)", "keys.py", true},
		{"a folder's index", "require('./keys')", "keys/index.js", true},
		{"a class that is loaded by its name", "KeyBuilder.new(order)", "lib/key_builder.rb", true},
		{"through a package", "import common", "common/errors.py", true},
		{"a part of a word", "import monkeys", "keys.py", false},
		{"no source file", "import keys", "keys.md", false},
		{"a file without a name", "import keys", ".eslintrc.js", false},
	} {
		if err := os.WriteFile(onStack, []byte(c.text), 0o644); err != nil {
			t.Fatal(err)
		}
		changes := Changes{Files: []string{filepath.Join(top, c.changed)}, tracked: []string{between, onStack}}
		changes.affected = func() map[string]bool { return usersOf(changes.Files, changes.tracked) }
		if got := changes.Affects([]string{onStack}); got != c.want {
			t.Errorf("%s: a change in %s touches the stack: %t, want %t", c.name, c.changed, got, c.want)
		}
	}
}
