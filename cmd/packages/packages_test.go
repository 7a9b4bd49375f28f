//go:build packages

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"lostreply/harness/testinput"
)

// TestPackages installs this platform's packages outside the repository, as a user would, and runs them. It needs npm,
// pip and psql, so .ci/run runs it but `go test ./...` does not.
func TestPackages(t *testing.T) {
	if err := testinput.Track(filepath.Join("..", "..")); err != nil {
		t.Fatal(err)
	}
	own := slices.IndexFunc(platforms, func(p platform) bool {
		return p.goos == runtime.GOOS && p.goarch == runtime.GOARCH
	})
	if own < 0 {
		t.Fatalf("there is no package for %s/%s", runtime.GOOS, runtime.GOARCH)
	}
	built := t.TempDir()
	if err := write(filepath.Join("..", ".."), built, "1.2.3", platforms[own:own+1]); err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(filepath.Join(built, "npm", runtime.GOOS+"-"+platforms[own].cpu, "lostreply"))
	if err != nil {
		t.Fatal(err)
	}
	if at := bytes.Index(program, []byte("run.sh")); at >= 0 {
		t.Errorf("nobody who installs a package has run.sh, and it is in what lostreply prints or writes: %q. "+
			"Take the name from commandName, or say lostreply", program[max(0, at-60):at+60])
	}
	testscript.Run(t, testscript.Params{Dir: "testdata", Setup: func(env *testscript.Env) error {
		env.Vars = append(env.Vars, os.Environ()...)
		env.Vars = append(env.Vars, "BUILT="+built, "TMPDIR="+os.TempDir())
		return nil
	}})
}
