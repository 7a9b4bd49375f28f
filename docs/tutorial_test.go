//go:build packages

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestTutorial runs the tutorial's commands and checks the output that it shows.
func TestTutorial(t *testing.T) {
	beside := t.TempDir()
	if err := os.Symlink(moduleRoot(t), filepath.Join(beside, "lostreply")); err != nil {
		t.Fatal(err)
	}
	printed, folder := "", beside
	for _, each := range blocks(read(t, "docs/TUTORIAL.md")) {
		if each.info == "sh" {
			run := exec.Command("sh", "-c", each.text)
			run.Dir, run.Env, run.Stderr = folder, append(os.Environ(), "NO_COLOR=1"), os.Stderr
			out, _ := run.Output() // some commands fail on purpose
			printed, folder = sameEachTime(string(out)), filepath.Join(beside, "shop")
			continue
		}
		for line := range strings.Lines(sameEachTime(each.text)) {
			if !strings.Contains(printed, strings.TrimSpace(line)) {
				t.Errorf("docs/TUTORIAL.md shows %q, and its command printed\n%s", line, printed)
			}
		}
	}
}
