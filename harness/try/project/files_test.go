package project

import (
	"path/filepath"
	"testing"
)

func TestScenarioForAnotherCrashIsNotReplaced(t *testing.T) {
	t.Parallel()
	path := t.TempDir()
	for _, each := range []struct{ event, comment, want string }{
		{"mail.send", "# first\n", "twice.yaml"},
		{"commit", "# another crash\n", "twice-2.yaml"},
		{"mail.send", "# the same crash\n", "twice.yaml"},
	} {
		nextTry := &Folder{path: path, written: map[string]bool{}}
		file, err := nextTry.Save("twice", each.comment, func(string) string {
			return "steps:\n  - breakpoint: {worker: w, event: " + each.event + "}\n  - kill: w\n"
		})
		if err != nil || filepath.Base(file) != each.want {
			t.Errorf("%sis saved as %s (error: %v), want %s", each.comment, file, err, each.want)
		}
	}
}
