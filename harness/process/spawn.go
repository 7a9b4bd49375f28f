package process

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// DieWithParent makes the kernel send the child a signal when the *thread* that started it ends.
func DieWithParent(attributes syscall.SysProcAttr, signal syscall.Signal) *syscall.SysProcAttr {
	attributes.Pdeathsig = signal
	return &attributes
}

// findProgram looks up a name in the worker's own PATH. It does not change a path, which is relative to the
// worker's directory.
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
		info, err := os.Stat(inDirectory(spec.Dir, candidate))
		if err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0 {
			return candidate, nil
		}
	}
	return "", fmt.Errorf("program %q not found in PATH (%s): install it, or give its path: %w",
		spec.Path, searchPath, fs.ErrNotExist)
}

// inDirectory is a path, relative to a working directory unless it is absolute.
func inDirectory(directory, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(directory, path)
}

// fork starts the program as the leader of a new process group, and begins to read its output. The kernel kills the
// leader when the *thread* that called fork ends, so the caller must have locked its goroutine to the thread.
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
		defer write.Close() // otherwise the read end would never reach the end
		files = append(files, write.Fd())
		if err := unix.SetNonblock(int(write.Fd()), false); err != nil { // programs expect that
			return err
		}
		sources = append(sources, &source{stream: stream, file: read, buffer: make([]byte, readSize)})
	}
	forkExec := g.spec.Fork
	if forkExec == nil {
		forkExec = syscall.ForkExec
	}
	g.leader, err = forkExec(program, append([]string{g.spec.Path}, g.spec.Args...), &syscall.ProcAttr{
		Dir: g.spec.Dir, Env: append([]string{MarkerName + "=" + g.spec.Marker}, g.spec.Env...), Files: files,
		Sys: DieWithParent(syscall.SysProcAttr{Setpgid: true}, syscall.SIGKILL),
	})
	if err != nil {
		for _, src := range sources {
			src.file.Close()
		}
		return explain(g.spec, program, err)
	}
	g.output = drain(sources)
	return nil
}

// explain adds advice to the error of a program that did not start.
func explain(spec Spec, program string, err error) error {
	advice := program
	_, dirErr := os.Stat(spec.Dir)
	_, programErr := os.Stat(inDirectory(spec.Dir, program))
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

// MarkerName is the environment variable that marks a worker's processes, so that they are found after they
// have left its process group.
const MarkerName = "LOSTREPLY_WORKER"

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
	// Marker is the value of MarkerName: see Marker.
	Marker string
	// Fork starts the program. Default: syscall.ForkExec.
	Fork func(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error)
	// Contained means that Fork makes the program the first process of a container. Signal then signals only
	// this process.
	Contained bool
	// Owns reports whether a process outside of the group is a member. Default: it has the marker.
	Owns func(pid int) bool
}

// Marker is the marker for one incarnation of a worker. No other incarnation on this machine may have the same.
func Marker(run, worker string, incarnation int) string {
	return fmt.Sprintf("%s/%s/%d", run, worker, incarnation)
}

// passedVariables are the variables of lostreply's own environment that a program gets. None can lead to a real
// database.
var passedVariables = []string{"HOME", "LANG", "LC_ALL", "PATH", "TMPDIR", "TZ"}

// Environment is a small environment for a program: a few variables of lostreply's own, such as PATH, and injected,
// which wins. It is sorted by name.
func Environment(injected map[string]string) []string {
	values := map[string]string{}
	for _, name := range passedVariables {
		if value, found := os.LookupEnv(name); found {
			values[name] = value
		}
	}
	return formatEnvironment(values, injected)
}

// InheritedEnvironment is the environment of a worker in a private network. It holds the user's variables, as
// in a terminal, then optOuts, and then injected, which wins. It is sorted by name. It leaves out:
//   - variables for proxies, because the worker would call the proxy and not the service
//   - lostreply's own variables
//   - if injected has a PGHOST, the user's other variables for libpq, which are about another server
//
// The worker also gets variables for sockets, such as DOCKER_HOST. Without them, it would try the usual paths.
func InheritedEnvironment(injected map[string]string) []string {
	values := map[string]string{}
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		switch {
		case proxyVariable.MatchString(name), strings.HasPrefix(name, "LOSTREPLY_"):
		case injected["PGHOST"] != "" && libpqVariable.MatchString(name):
		default:
			values[name] = os.Getenv(name) // Getenv, because Go's test cache notices which variables it reads
		}
	}
	maps.Copy(values, optOuts)
	return formatEnvironment(values, injected)
}

// formatEnvironment writes variables as NAME=value, sorted by name. Those of injected win.
func formatEnvironment(values, injected map[string]string) []string {
	maps.Copy(values, injected)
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

// libpqVariable matches the variables of PostgreSQL's client library. It must not match a program's own, such as
// PG_URL.
var libpqVariable = regexp.MustCompile(`^PG[A-Z]+$`)

// optOuts keeps tools from looking for updates and from sending telemetry. Such calls are not the worker's own. Each
// variable is in the documentation of its tool.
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
