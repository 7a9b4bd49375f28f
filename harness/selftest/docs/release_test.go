//go:build release

package docs

// `.ci/long packages` and `.ci/explore recipes` install what these tests need.

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// TestRelease builds the release, and uses each part as a user would. It needs root.
func TestRelease(t *testing.T) {
	track(t, ".")
	// podman stands in for Docker, with images of its own. Their base is made here, so no registry is asked.
	tools := t.TempDir()
	script(t, filepath.Join(tools, "docker"), "exec podman --root "+tools+"/images --runroot "+tools+`/run "$@"`)
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	t.Setenv("CONTAINERS_CONF", filepath.Join(tools, "containers.conf"))
	profiles := sh(t, tools, "go mod download "+dockerSeccomp+" && go list -m -f '{{.Dir}}' "+dockerSeccomp)
	write(t, os.Getenv("CONTAINERS_CONF"), "[containers]\nseccomp_profile = '"+profiles+"/default.json'\n"+
		"netns = 'host'\ndefault_ulimits = []\n[engine]\nruntime = 'runc'\n") // Docker's runtime
	t.Cleanup(func() { sh(t, tools, "! mountpoint -q images/overlay || umount images/overlay") })
	sh(
		t,
		tools,
		"mmdebstrap --quiet --variant=apt bookworm base.tar && docker import base.tar docker.io/library/debian:bookworm-slim",
	)

	sh(t, moduleRoot(t), "goreleaser release --snapshot --clean --timeout 1h")
	release := filepath.Join(moduleRoot(t), "out", "release")
	t.Run("scripts", func(t *testing.T) { scripts(t, "release", nil, "RELEASE="+release) })

	for _, user := range []string{"root", "nobody"} {
		t.Run("tutorial as "+user, func(t *testing.T) {
			home := sh(t, "/", "mktemp -d") // others can't enter a test's own folder
			t.Cleanup(func() { _ = os.RemoveAll(home) })
			script(t, filepath.Join(home, "no-go", "go"), "echo 'there is no Go here' >&2; exit 1")
			sh(t, home, "mkdir empty && tar -C empty -xf "+release+"/*_amd64.tar.gz && chown -R "+user+" .")
			followTutorial(t, filepath.Join(home, "empty"),
				"runuser", "-u", user, "--", "env", "HOME="+home, "PATH="+home+"/no-go:"+os.Getenv("PATH"), "sh")
		})
	}
}

// dockerSeccomp is the module with Docker's default seccomp profile, which forbids more than podman's.
const dockerSeccomp = "github.com/moby/profiles/seccomp@v0.3.0"

// TestRecipes runs each recipe for several machines. Its four shards together must find what one run finds.
func TestRecipes(t *testing.T) {
	track(t, ".")
	standIn(t, "npm", "examples/recipes/charge")
	t.Setenv("PATH", filepath.Dir(command(t))+":"+os.Getenv("PATH"))
	files := map[string]string{
		"shop/lostreply-tests/charged-once.yaml": read(t, "examples/recipes/charge/charged-once.yaml"),
		"shop/lostreply-tests/system.yaml": strings.NewReplacer(
			"build: {go: ./examples/recipes/charge}, command: [charge", "command: [npm",
		).Replace(read(t, "examples/recipes/charge/system.yaml")),
	}
	unsharded := t.TempDir()
	for name, text := range files {
		write(t, filepath.Join(unsharded, name), text)
	}
	verdict := sh(t, filepath.Join(unsharded, "shop"), `lostreply run | grep -oE 'under [0-9]+ faults'`)
	page := read(t, "docs/guides/MACHINES.md")
	for name, info := range map[string]string{"workflow.yml": "workflow", "gitlab.yml": "gitlab", "job.yml": "kubernetes"} {
		files[name] = blocksOf(t, "docs/guides/MACHINES.md", page, "yaml "+info)[0].text
	}
	scripts(t, "recipes", files, "VERDICT="+verdict)
}

// scripts runs the scripts in a folder of testdata. Each gets these files, and these variables on top of the test's
// own.
func scripts(t *testing.T, folder string, files map[string]string, variables ...string) {
	testscript.Run(t, testscript.Params{Dir: filepath.Join("testdata", folder), Setup: func(env *testscript.Env) error {
		for name, text := range files {
			write(t, filepath.Join(env.WorkDir, name), text)
		}
		env.Vars = append(append(env.Vars, os.Environ()...), variables...)
		env.Vars = append(env.Vars, "CLONE="+moduleRoot(t), "TMPDIR="+os.TempDir(), "NO_COLOR=1")
		return nil
	}})
}

// sh runs commands that must succeed, and returns their output.
func sh(t *testing.T, folder, commands string) string {
	t.Helper()
	out, status := shell(t, folder, commands)
	if status != 0 {
		t.Fatalf("%s: exit status %d\n%s", commands, status, out)
	}
	return strings.TrimSpace(out)
}

func script(t *testing.T, name, commands string) {
	t.Helper()
	write(t, name, "#!/bin/sh\n"+commands+"\n")
	if err := os.Chmod(name, 0o755); err != nil {
		t.Fatal(err)
	}
}
