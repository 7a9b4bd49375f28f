// Package build builds the Go programs of a system, with or without a mutation.
//
// A mutation is an edit of a function. Apply makes the edit on copies of the source files, and the Go toolchain gets
// these copies. So the source itself does not change. If an edit does not match exactly one place, that is an error.
// Otherwise a mutation that no longer applies would look like one that no check catches.
//
// Programs in other languages need no build. Installer, NeedCommands and FindPython provide what they need, or
// return an Unmet error.
package build

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"lostreply/harness/internal/cache"
	"lostreply/harness/scenario"
)

// Program identifies a Go program to build.
type Program struct {
	// Root is the directory of the Go module, and Package the program's package in it, such as "./cmd/worker".
	Root, Package string
	// Settings are environment variables for the Go toolchain, such as "CGO_ENABLED=0", one in each line. They
	// are not a slice, because Program is a map key.
	Settings string
}

// Builder builds Go programs. It is safe for concurrent use. Any number of Builders may share a CacheDir, even in
// several processes: no build overwrites the binary of another one.
type Builder struct {
	// CacheDir is the directory for the binaries.
	CacheDir string

	sources sync.Map // *sources by Program
}

// sources contains a Builder's state for one program: its source hash, and the mutations announced by Expect.
type sources struct {
	mutex    sync.Mutex // is held while the toolchain works for all mutations, so that it does that only once
	hash     string     // of the sources, as the Builder first saw them
	expected []*scenario.Mutation
}

func (b *Builder) sourcesOf(program Program) *sources {
	entry, _ := b.sources.LoadOrStore(program, &sources{})
	return entry.(*sources)
}

// Expect announces that Build may be called with this mutation, so that many mutations can be compiled into one binary:
// see carry.go.
func (b *Builder) Expect(program Program, mutation *scenario.Mutation) {
	known := b.sourcesOf(program)
	known.mutex.Lock()
	defer known.mutex.Unlock()
	known.expected = append(known.expected, mutation)
}

// Build returns the path of a program's binary. If mutation is nil, it builds the unchanged program. It calls onCompile
// if the cache does not have the binary.
func (b *Builder) Build(
	ctx context.Context, program Program, mutation *scenario.Mutation, onCompile func(),
) (binary string, err error) {
	edited := map[string][]byte{}
	errSuffix := ""
	if mutation != nil {
		if edited, err = Apply(program.Root, mutation); err != nil {
			return "", err
		}
		errSuffix = " with mutation " + mutation.Name.Value
	}
	if err := os.MkdirAll(filepath.Join(b.CacheDir, "bin"), 0o755); err != nil {
		return "", err
	}
	hash, err := b.sourceHash(ctx, program)
	if err == nil {
		folder := b.folderOf(hash, edited)
		if !cache.IsIntact(folder) {
			onCompile()
			if mutation != nil {
				b.compileExpected(ctx, program)
			}
		}
		if !cache.IsIntact(folder) {
			err = compile(ctx, program, edited, folder)
		}
		if err == nil {
			return onlyFile(folder)
		}
	}
	return "", fmt.Errorf("build %s%s: %w", program.Package, errSuffix, err)
}

// folderOf returns the place in the cache for sources with this hash and these edited files.
func (b *Builder) folderOf(hash string, edited map[string][]byte) string {
	parts := []string{cache.ManifestFile, hash} // a version without manifests can't use this entry
	for _, path := range slices.Sorted(maps.Keys(edited)) {
		parts = append(parts, path, string(edited[path]))
	}
	return filepath.Join(b.CacheDir, "bin", digest(parts...))
}

// compileExpected compiles the expected mutations into one binary. It ignores errors: the remaining mutations are then
// built individually, which attributes each error to its mutation.
func (b *Builder) compileExpected(ctx context.Context, program Program) {
	known := b.sourcesOf(program)
	known.mutex.Lock()
	defer known.mutex.Unlock()
	carrier, folders := newCarrier(), []string{}
	for _, mutation := range known.expected {
		edited, err := Apply(program.Root, mutation)
		folder := b.folderOf(known.hash, edited)
		if err == nil && !slices.Contains(folders, folder) && !cache.IsIntact(folder) &&
			carrier.add(filepath.Base(folder), edited) {
			folders = append(folders, folder)
		}
	}
	known.expected = nil
	if files, err := carrier.files(); err == nil && len(folders) > 1 {
		_ = compile(ctx, program, files, folders...)
	}
}

func onlyFile(folder string) (string, error) {
	files, err := os.ReadDir(folder)
	if err != nil {
		return "", fmt.Errorf("find the built program: %w", err)
	}
	files = slices.DeleteFunc(files, func(file os.DirEntry) bool { return file.Name() == cache.ManifestFile })
	if len(files) != 1 {
		return "", fmt.Errorf("%s has %d files, not one: delete it", folder, len(files))
	}
	return filepath.Join(folder, files[0].Name()), nil
}

// sourceHash is a hash of everything that a program without a mutation is built from.
func (b *Builder) sourceHash(ctx context.Context, program Program) (string, error) {
	known := b.sourcesOf(program)
	known.mutex.Lock()
	defer known.mutex.Unlock()
	if known.hash == "" {
		packages, err := goCommand(ctx, program, "list", "-buildvcs=false", "-deps", "-export",
			"-f", "{{.ImportPath}} {{.BuildID}}", program.Package)
		if err != nil {
			return "", err
		}
		known.hash = digest(program.Root, program.Package, program.Settings, os.Getenv("GOFLAGS"), string(packages))
	}
	return known.hash, nil
}

// compile builds a program into directories of the cache. It works in temporary directories and renames those at the
// end, so nobody sees a half-written binary.
func compile(ctx context.Context, program Program, edited map[string][]byte, folders ...string) error {
	tempDir, err := os.MkdirTemp(filepath.Dir(folders[0]), "partial-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tempDir)
	list := struct{ Replace map[string]string }{map[string]string{}} // the format of go build -overlay
	for path, content := range edited {
		list.Replace[path] = filepath.Join(tempDir, fmt.Sprintf("edited-%d.go", len(list.Replace)))
		content = append([]byte("//line "+path+":1:1\n"), content...) // so that messages name the source
		err = errors.Join(err, os.WriteFile(list.Replace[path], content, 0o644))
	}
	overlay, marshalErr := json.Marshal(list)
	overlayFile, target := filepath.Join(tempDir, "overlay.json"), filepath.Join(tempDir, "bin")
	err = errors.Join(err, marshalErr, os.WriteFile(overlayFile, overlay, 0o644), os.Mkdir(target, 0o755))
	if err != nil {
		return err
	}
	// With a directory as its target, the toolchain refuses a package that is not a program.
	_, err = goCommand(ctx, program, "build", "-buildvcs=false", "-ldflags=-w", "-overlay="+overlayFile,
		"-o", target+"/", program.Package)
	if err != nil {
		return err
	}
	binary, err := onlyFile(target)
	if err != nil {
		return err
	}
	for _, folder := range folders {
		next := filepath.Join(tempDir, filepath.Base(folder))
		link := filepath.Join(next, filepath.Base(binary))
		if err := errors.Join(os.Mkdir(next, 0o755), os.Link(binary, link)); err != nil {
			return err
		}
		if err := cache.Publish(next, folder); err != nil {
			return err
		}
	}
	return nil
}

// digest is a short hash of a list of texts.
func digest(texts ...string) string {
	sum := sha256.New()
	for _, text := range texts {
		fmt.Fprintf(sum, "%d:%s,", len(text), text)
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// outputGrace is how long the children of a killed command may keep its output open.
const outputGrace = 5 * time.Second

// goCommand runs the toolchain for a program, and returns its standard output.
func goCommand(ctx context.Context, program Program, arguments ...string) ([]byte, error) {
	command := exec.CommandContext(ctx, "go", arguments...)
	command.Dir = program.Root
	// The compiler is a quarter faster with less garbage collection. A later value wins, such as the user's.
	command.Env = slices.Concat(
		[]string{"GOGC=400"},
		os.Environ(),
		[]string{"PWD=" + program.Root},
		strings.Split(program.Settings, "\n"),
	)
	var output, stderr bytes.Buffer
	command.Stdout, command.Stderr = &output, &stderr
	err := runTool(command)
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case errors.Is(err, exec.ErrNotFound):
		return nil, errors.New("there is no go command in PATH: install Go (https://go.dev/dl)")
	case errors.As(err, &exit):
		return nil, fmt.Errorf("the go command failed:\n%s", indented(stderr.String()))
	}
	return output.Bytes(), err
}

// runTool runs a command to its end. When the command's context ends, runTool kills the whole process group. If
// lostreply is killed, the kernel kills the command (Pdeathsig). But the kernel also kills it when the thread that
// started it ends. So runTool locks that thread, to keep it alive.
func runTool(command *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	command.WaitDelay = outputGrace
	return command.Run()
}

func indented(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n    ")
}
