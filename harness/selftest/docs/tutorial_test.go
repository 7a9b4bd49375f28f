//go:build tutorial || release

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestTutorial(t *testing.T) {
	track(t, ".")
	beside := t.TempDir()
	if err := os.Mkdir(filepath.Join(beside, "lostreply"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Dir(command(t)), filepath.Join(beside, "lostreply", "bin")); err != nil {
		t.Fatal(err)
	}
	followTutorial(t, beside, "sh")
}

// followTutorial types the tutorial's commands into one shell, and checks the output that the page shows.
func followTutorial(t *testing.T, folder string, shell ...string) {
	const next = "-- the next block --"
	page, typed := blocks(read(t, "docs/guides/TUTORIAL.md")), ""
	for _, each := range page {
		if each.info == "sh" {
			typed += each.text + "echo '" + next + "'\n"
		}
	}
	run := exec.Command(shell[0], append(shell[1:], "-c", typed)...)
	run.Dir, run.Env, run.Stderr = folder, append(os.Environ(), "NO_COLOR=1"), os.Stderr
	out, err := run.Output()
	if err != nil {
		t.Fatal(err)
	}
	printed, rest := "", sameEachTime(string(out))
	for _, each := range page {
		if each.info == "sh" {
			printed, rest, _ = strings.Cut(rest, next)
			continue
		}
		for line := range strings.Lines(sameEachTime(each.text)) {
			if !strings.Contains(printed, strings.TrimSpace(line)) {
				t.Errorf("docs/guides/TUTORIAL.md shows %q, and its command printed\n%s", line, printed)
			}
		}
	}
}
