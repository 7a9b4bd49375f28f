package process

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// markerVariable is the environment variable that marks a worker's processes, so that they are found after they
// have left its process group.
const markerVariable = "LOSTREPLY_WORKER"

// Spec describes a worker to start.
type Spec struct {
	// Name names the worker in messages: "worker a", "program create".
	Name string
	// Path is the program: a path, or a name that is looked up in the PATH of Env.
	Path string
	// Args are the arguments after the program's name.
	Args []string
	// Dir is the working directory. Default: that of this process.
	Dir string
	// Env is the whole environment: see Environment and InheritedEnvironment. Start adds the marker.
	Env []string
	// Marker is put into the environment to identify the worker's descendants: see the function Marker.
	Marker string
	// Host is where the program runs. Default: directly on this machine.
	Host Host
	// Contained means that Host makes the program process 1 of a PID namespace, as in a container. Group.Signal then
	// signals only this process.
	Contained bool
	// Owns reports whether a process outside the process group belongs to the worker. By default, a process does if its
	// environment contains Marker.
	Owns func(pid int) bool
	// Work, if not nil, holds up the virtual clock while the worker's output is being read.
	Work *realtime.Work
	// EditLine, if not nil, replaces the text of each line of output, or drops the line if keep is false.
	EditLine func(text string) (edited string, keep bool)
	// OnLine, if not nil, is called sequentially with each line of output.
	OnLine func(Line)
	// Position gives each line its Line.Position when it is read. It may be nil.
	Position func() int
}

// Host is a place where programs run, such as a sandbox.
type Host interface {
	// ForkExec is like syscall.ForkExec, but starts the program on this Host.
	ForkExec(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error)
	// Stat is like os.Stat, but uses the file system that programs on this Host see.
	Stat(path string) (fs.FileInfo, error)
	// Stopped is like the function Stopped, for a process on this Host.
	Stopped(pid int) (some, all bool)
}

// machine is the default Host, which runs programs directly, without a sandbox.
type machine struct{}

func (machine) ForkExec(path string, args []string, attributes *syscall.ProcAttr) (int, error) {
	return syscall.ForkExec(path, args, attributes)
}

func (machine) Stat(path string) (fs.FileInfo, error) { return os.Stat(path) }

func (machine) Stopped(pid int) (some, all bool) { return Stopped(pid) }

// Marker returns the environment value that identifies the processes of one start of a worker. The arguments must make
// it unique on this machine.
func Marker(run, worker string, incarnation int) string {
	return fmt.Sprintf("%s/%s/%d", run, worker, incarnation)
}

// Start starts a worker in a process group of its own, with an empty standard input. The end of ctx does not
// end the worker. An error names the program and says what to do. It wraps fs.ErrNotExist or fs.ErrPermission
// if that is the cause.
func Start(ctx context.Context, spec Spec) (*Group, error) {
	if ctx.Err() != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, context.Cause(ctx))
	}
	if spec.Host == nil {
		spec.Host = machine{}
	}
	g := &Group{
		spec: spec, outsiders: map[int]string{}, leaderEnded: make(chan struct{}), ended: make(chan struct{}),
	}
	started := make(chan error)
	go g.run(started)
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, err)
	}
	return g, nil
}

// run starts the worker and waits for its end. It keeps its thread, because the kernel kills the leader when the
// *thread* that started it ends (Pdeathsig).
func (g *Group) run(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := g.fork()
	started <- err
	if err != nil {
		return
	}
	g.awaitLeader()
	<-g.output.drained
	g.awaitMembers()
	g.finish()
}

// fork starts the program as the leader of a new process group, and begins to read its output.
func (g *Group) fork() error {
	program, err := findProgram(g.spec)
	if err != nil {
		return err
	}
	null, err := os.Open(os.DevNull)
	if err != nil {
		return err
	}
	defer null.Close()
	files, sources := []uintptr{null.Fd()}, []*source{}
	for _, stream := range []Stream{Stdout, Stderr} {
		read, write, err := os.Pipe()
		if err != nil {
			return err
		}
		defer write.Close() // otherwise the read end would never get EOF
		files = append(files, write.Fd())
		if err := unix.SetNonblock(int(write.Fd()), false); err != nil { // programs expect that
			return err
		}
		sources = append(sources, &source{stream: stream, file: read, buffer: make([]byte, readSize)})
	}
	g.leader, err = g.spec.Host.ForkExec(program, append([]string{g.spec.Path}, g.spec.Args...), &syscall.ProcAttr{
		Dir: g.spec.Dir, Env: append([]string{markerVariable + "=" + g.spec.Marker}, g.spec.Env...), Files: files,
		Sys: &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL},
	})
	if err != nil {
		for _, src := range sources {
			src.file.Close()
		}
		return explain(g.spec, program, err)
	}
	g.output = drain(sources, g.spec)
	return nil
}

// findProgram looks up spec.Path in the worker's own PATH. A name that contains a slash is returned unchanged.
func findProgram(spec Spec) (string, error) {
	if strings.Contains(spec.Path, "/") {
		return spec.Path, nil
	}
	searchPath := ""
	for _, entry := range spec.Env {
		if value, found := strings.CutPrefix(entry, "PATH="); found {
			searchPath = value
		}
	}
	for _, directory := range filepath.SplitList(searchPath) {
		candidate := filepath.Join(directory, spec.Path)
		info, err := spec.Host.Stat(inDirectory(spec.Dir, candidate))
		if err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0 {
			return candidate, nil
		}
	}
	return "", fmt.Errorf("program %q not found in PATH (%s): install it, or give its path: %w",
		spec.Path, searchPath, fs.ErrNotExist)
}

// inDirectory resolves a relative path against a working directory.
func inDirectory(directory, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(directory, path)
}

// explain adds advice to the error of a program that did not start.
func explain(spec Spec, program string, err error) error {
	advice := program
	_, dirErr := spec.Host.Stat(spec.Dir)
	_, programErr := spec.Host.Stat(inDirectory(spec.Dir, program))
	switch {
	case spec.Dir != "" && dirErr != nil:
		advice = fmt.Sprintf("its folder %s does not exist: create it, or correct `folder`", spec.Dir)
	case programErr != nil:
		advice = fmt.Sprintf("program %s not found: build it, or correct its path", program)
	case errors.Is(err, fs.ErrNotExist):
		advice = fmt.Sprintf("the interpreter that %s names in its first line, or its loader, is missing: install it",
			program)
	case errors.Is(err, fs.ErrPermission):
		advice = fmt.Sprintf("%s is not executable: chmod +x it", program)
	case errors.Is(err, syscall.ENOEXEC):
		advice = fmt.Sprintf("%s is not a program for this machine, and has no #! line: build it for this machine, or "+
			"add one", program)
	}
	return fmt.Errorf("%s: %w", advice, err)
}

// passedVariables lists the environment variables that programs inherit from lostreply. None can point to a real
// database.
var passedVariables = []string{"HOME", "LANG", "LC_ALL", "PATH", "TMPDIR", "TZ"}

// Environment is a small environment for a program: a few variables of lostreply's own, such as PATH, and the
// overrides. It is sorted by name.
func Environment(overrides map[string]string) []string {
	values := map[string]string{}
	for _, name := range passedVariables {
		if value, found := os.LookupEnv(name); found {
			values[name] = value
		}
	}
	return formatEnvironment(values, overrides)
}

// InheritedEnvironment is the environment of a worker in a private network. It holds the user's variables, as
// in a terminal, then optOuts, and then the overrides. It is sorted by name. It omits:
//   - variables for proxies, because the worker would call the proxy and not the service
//   - lostreply's own variables
//   - those that the overrides hide, such as the user's settings for another database
func InheritedEnvironment(
	overrides map[string]string,
	hides func(overrides map[string]string, name string) bool,
) []string {
	values := map[string]string{}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		if !proxyVariable.MatchString(name) && !strings.HasPrefix(name, "LOSTREPLY_") && !hides(overrides, name) {
			values[name] = os.Getenv(name) // Getenv, because Go's test cache notices which variables it reads
		}
	}
	maps.Copy(values, optOuts)
	return formatEnvironment(values, overrides)
}

// OwnEnvironment returns an environment that inherits nothing. It contains only own and the variables that disable
// telemetry.
func OwnEnvironment(own map[string]string) []string {
	return formatEnvironment(maps.Clone(optOuts), own)
}

// formatEnvironment writes variables as NAME=value, sorted by name. The overrides win.
func formatEnvironment(values, overrides map[string]string) []string {
	maps.Copy(values, overrides)
	entries := make([]string, 0, len(values))
	for name, value := range values {
		entries = append(entries, name+"="+value)
	}
	slices.Sort(entries)
	return entries
}

// proxyVariable matches variables such as HTTPS_PROXY, npm_config_https_proxy and CARGO_HTTP_PROXY. It must not match
// GOPROXY, which names a source of Go modules.
var proxyVariable = regexp.MustCompile(`(?i)(^|_)(https?|ftp|socks5?|grpc|all|no|npm_config|pip)_?proxy$`)

// optOuts contains the documented environment variables that disable update checks and telemetry in common tools. That
// traffic would otherwise be attributed to the program under test.
var optOuts = map[string]string{
	"CHECKPOINT_DISABLE":                        "1", // Prisma
	"COREPACK_DEFAULT_TO_LATEST":                "0",
	"DENO_NO_UPDATE_CHECK":                      "1",
	"DOTNET_CLI_TELEMETRY_OPTOUT":               "1",
	"DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE": "true",
	"DO_NOT_TRACK":                              "1", // several tools: consoledonottrack.com
	"LIQUIBASE_ANALYTICS_ENABLED":               "false",
	"NEXT_TELEMETRY_DISABLED":                   "1",
	"NO_UPDATE_NOTIFIER":                        "1", // whatever uses the npm package update-notifier
	"PIP_DISABLE_PIP_VERSION_CHECK":             "1",
	"REDGATE_DISABLE_TELEMETRY":                 "true", // Flyway
	"YARN_ENABLE_TELEMETRY":                     "0",
	"npm_config_update_notifier":                "false", // npm and pnpm
}
