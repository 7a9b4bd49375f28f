package build_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"lostreply/harness/internal/variant/build"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

const courier = "./cmd/courier"

// checkout copies the test's module to a temporary directory.
func checkout(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	archive, err := txtar.ParseFile("testdata/module.txtar")
	if err == nil {
		err = txtar.Write(archive, root)
	}
	if err != nil {
		t.Fatal(err)
	}
	return root
}

// rewrite replaces a text in a file of the module.
func rewrite(t *testing.T, root, file, old, new string) {
	t.Helper()
	path := filepath.Join(root, file)
	content, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.Replace(string(content), old, new, 1)), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// says builds and runs a program with a new Builder. built reports a cache miss.
func says(
	t *testing.T,
	cache string,
	program build.Program,
	mutation *scenario.Mutation,
) (text, binary string, built bool) {
	t.Helper()
	builder := build.Builder{CacheDir: cache}
	binary, err := builder.Build(t.Context(), program, mutation, func() { built = true })
	if err != nil {
		t.Fatal(err)
	}
	output, err := exec.Command(binary).CombinedOutput()
	if err != nil {
		t.Fatalf("run %s: %v: %s", binary, err, output)
	}
	return strings.TrimSpace(string(output)), binary, built
}

// Each row changes the source or applies a mutation, then rebuilds the same program.
func TestBuildCache(t *testing.T) {
	cache, program := t.TempDir(), build.Program{Root: checkout(t), Package: courier}
	const clean = "STALE parcel 1 X row fragile"
	var first string
	for _, row := range []struct {
		name, want string
		cached     bool
		mutation   *scenario.Mutation
		change     []string // file, old, new
	}{
		{name: "clean", want: clean},
		{name: "a mutation", want: "SENT parcel 1 X row fragile", mutation: mutation(t, edit("Finish", `&& token == "t1"`, ""))},
		{name: "an import left without use", want: "STALE parcel X row fragile",
			mutation: mutation(t, edit("Label", `fmt.Sprintf("parcel %d", id)`, `"parcel"`))},
		{name: "the same again", want: clean, cached: true},
		{name: "a source", want: "STALE packet 1 X row fragile", change: []string{"delivery/finish.go", `"parcel %d"`, `"packet %d"`}},
		{name: "an embedded file", want: "STALE packet 1 X row heavy", change: []string{"delivery/label.txt", "fragile", "heavy"}},
	} {
		if row.change != nil {
			rewrite(t, program.Root, row.change[0], row.change[1], row.change[2])
		}
		text, binary, built := says(t, cache, program, row.mutation)
		if text != row.want || built == row.cached {
			t.Errorf("%s: it says %q, and was built: %t; want %q and %t", row.name, text, built, row.want, !row.cached)
		}
		if first == "" {
			first = binary
		}
	}
	if output, err := exec.Command(first).Output(); strings.TrimSpace(string(output)) != clean {
		t.Errorf("the binary of an earlier run was overwritten: it says %q (%v)", output, err)
	}
}

func TestADamagedBinaryIsBuiltAgain(t *testing.T) {
	cache, program := t.TempDir(), build.Program{Root: checkout(t), Package: courier}
	want, binary, _ := says(t, cache, program, nil)
	if err := os.Truncate(binary, 100); err != nil {
		t.Fatal(err)
	}
	if got, _, built := says(t, cache, program, nil); got != want || !built {
		t.Errorf("it says %q, and was built: %t", got, built)
	}
}

// One binary carries the mutations of functions, and each has only its own bug. One that does not compile spoils no
// other.
func TestOneBuildCarriesSeveralMutations(t *testing.T) {
	sent := mutation(t, edit("Finish", `&& token == "t1"`, ""))
	plain := mutation(t, edit("Label", `fmt.Sprintf("parcel %d", id)`, `"parcel"`))
	broken := mutation(t, edit("Label", `"parcel %d"`, `missing`))
	for _, expected := range [][]*scenario.Mutation{{sent, plain}, {sent, plain, broken}} {
		builder, program := build.Builder{CacheDir: t.TempDir()}, build.Program{Root: checkout(t), Package: courier}
		for _, each := range expected {
			builder.Expect(program, each)
		}
		var binaries []os.FileInfo
		for i, want := range []string{"SENT parcel 1 X row fragile", "STALE parcel X row fragile"} {
			binary, err := builder.Build(t.Context(), program, expected[i], func() {})
			if err != nil {
				t.Fatal(err)
			}
			if output, err := exec.Command(binary).CombinedOutput(); strings.TrimSpace(string(output)) != want {
				t.Errorf("mutation %d of %d says %q (%v), want %q", i+1, len(expected), output, err, want)
			}
			info, _ := os.Stat(binary)
			binaries = append(binaries, info)
		}
		if isOne := os.SameFile(binaries[0], binaries[1]); isOne != (len(expected) == 2) {
			t.Errorf("of %d mutations, the first two are in one binary: %t", len(expected), isOne)
		}
	}
}

// Builds with different settings share a cache, but not their binaries.
func TestSettingsDecideWhatIsBuilt(t *testing.T) {
	root, cache := t.TempDir(), t.TempDir()
	for name, text := range map[string]string{
		"go.mod":  "module teller\n\ngo 1.27\n",
		"main.go": "package main\n\nimport \"fmt\"\n\nfunc main() { fmt.Println(word) }\n",
		"with.go": "//go:build cgo\n\npackage main\n\nconst word = \"with C\"\n",
		"sans.go": "//go:build !cgo\n\npackage main\n\nconst word = \"without C\"\n",
	} {
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for setting, want := range map[string]string{"0": "without C", "1": "with C"} {
		program := build.Program{Root: root, Package: ".", Settings: "CGO_ENABLED=" + setting}
		if got, _, _ := says(t, cache, program, nil); got != want {
			t.Errorf("with CGO_ENABLED=%s it says %q, want %q", setting, got, want)
		}
	}
}

func TestBuildErrors(t *testing.T) {
	root := checkout(t)
	for _, row := range []struct {
		name, pattern, want string
		mutation            *scenario.Mutation
	}{
		{"a library", "./delivery", "no main packages to build", nil},
		{"a missing package", "./cmd/nobody", "directory not found", nil},
		{"a mutation that does not compile", courier, "finish.go:24:10: cannot use 7",
			mutation(t, edit("Finish", `return "SENT"`, "return 7"))},
	} {
		builder := build.Builder{CacheDir: t.TempDir()}
		_, err := builder.Build(t.Context(), build.Program{Root: root, Package: row.pattern}, row.mutation, func() {})
		if err == nil || !strings.Contains(err.Error(), row.want) ||
			!strings.HasPrefix(err.Error(), "build "+row.pattern) {
			t.Errorf("%s: error %v, want one with %q", row.name, err, row.want)
		}
	}
	t.Setenv("PATH", t.TempDir())
	builder := build.Builder{CacheDir: t.TempDir()}
	_, err := builder.Build(t.Context(), build.Program{Root: root, Package: courier}, nil, func() {})
	if err == nil || !strings.Contains(err.Error(), "install Go") {
		t.Errorf("without a toolchain: error %v, want one that says what to do", err)
	}
}

// Canceling the run must kill a hung go command and its children.
func TestCancelEndsTheToolchain(t *testing.T) {
	folder := t.TempDir()
	started := filepath.Join(folder, "started")
	script := "#!/bin/sh\nsleep 600 &\necho $! > '" + started + ".new'\nmv '" + started + ".new' '" + started + "'\nwait\n"
	if err := os.WriteFile(filepath.Join(folder, "go"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", folder+string(os.PathListSeparator)+os.Getenv("PATH"))
	cause := errors.New("interrupted")
	ctx, cancel := context.WithCancelCause(t.Context())
	result := make(chan error)
	go func() {
		builder := build.Builder{CacheDir: t.TempDir()}
		_, err := builder.Build(ctx, build.Program{Root: checkout(t), Package: courier}, nil, func() {})
		result <- err
	}()
	patience, stop := realtime.WithDeadline(t.Context(), 20*time.Second)
	defer stop()
	child := 0
	err := realtime.Until(patience, func(context.Context) (bool, error) {
		pid, err := os.ReadFile(started)
		if err == nil {
			child, err = strconv.Atoi(strings.TrimSpace(string(pid)))
		}
		return err == nil, nil
	})
	cancel(cause)
	if err := errors.Join(err, <-result); !errors.Is(err, cause) {
		t.Errorf("the build ends with %v, want its context's cause", err)
	}
	err = realtime.Until(patience, func(context.Context) (bool, error) {
		status, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(child), "stat"))
		return err != nil || strings.Contains(string(status), ") Z "), nil
	})
	if err != nil {
		_ = syscall.Kill(child, syscall.SIGKILL)
		t.Errorf("the toolchain's child still runs: %v", err)
	}
}
