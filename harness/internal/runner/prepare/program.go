package prepare

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Program is a program of the system that is ready to start: it is built, and what it requires is installed.
type Program struct {
	// Program has the run's variant applied.
	scenario.Program
	// Err is why the program can't start, such as a build failure. It is reported only if a step starts the program.
	Err error

	system    *scenario.System
	built     string       // the binary of its Go package; empty if it has none
	required  Placeholders // ${install} and ${python}
	trust     *savedAuthority
	container *container // nil if it runs on the machine
}

// Start contains the parameters for one start of a program.
type Start struct {
	Arguments yaml.Map[yaml.Value]
	// Values contains the values of placeholders such as ${worker}. Spec adds the missing ones.
	Values Placeholders
	// Routes provides the program's network, and the listeners for its stores.
	Routes *route.Router
	// Clock is nil for real time. For Contained, see sandbox.Program.
	Clock     *virtual.Clock
	Contained bool
	// Worker is as in sandbox.Program. Starts is nil unless this start may be restored.
	Worker string
	Starts *Starts
}

// Spec returns the process specification for starting the program. The caller sets Name and Marker in the result.
func (p Program) Spec(start Start) (process.Spec, error) {
	if p.Err != nil {
		return process.Spec{}, p.Err
	}
	values, routes := start.Values, start.Routes
	names, given := p.Arguments(start.Arguments)
	values.addArguments(given)
	maps.Copy(values, p.required)
	values[authorityFileKey] = p.trust.files.PEM
	for name, address := range routes.StoreURLs {
		values.addStore(name, address)
	}
	if err := values.choosePorts(&p.Program, start); err != nil {
		return process.Spec{}, err
	}
	if p.container != nil {
		return p.containerSpec(start, names)
	}
	spec, err := commandSpec(p.system, &p.Program, names, values, routes.StoreEnvironment(), routes.IsPrivate())
	if err != nil {
		return process.Spec{}, err
	}
	if p.Build != nil && spec.Path == path.Base(p.Build.Go.Value) {
		spec.Path = p.built
	}
	private, ok := routes.Network.(*netns.Private)
	if !ok {
		return spec, nil
	}
	host := sandbox.Program{
		Sandbox: routes.Sandbox, Network: private, Contained: start.Contained, Clock: start.Clock, Worker: start.Worker,
		IsFirstStart: start.Starts != nil,
	}
	if p.Build == nil { // a Go program trusts the machine's certificate bundles, and the sandbox replaces those anyway
		host.Overrides = p.trust.coversFor(trust.Program{Command: spec.Path, Folder: spec.Dir, Environment: spec.Env})
	}
	spec.Host, spec.Owns, spec.Contained, spec.Work = host, private.Has, start.Contained, routes.Work
	return spec, nil
}

// containerSpec is like Spec for a program from an image. As in Docker, the program inherits no environment variables.
func (p Program) containerSpec(start Start, arguments []string) (process.Spec, error) {
	c, private := p.container, start.Routes.Network.(*netns.Private) // see WhySkipped
	environment := maps.Clone(c.env)
	environment["LOSTREPLY_WORKER_NAME"] = start.Values[scenario.WorkerName]
	command, err := commandLine(&p.Program, arguments, start.Values)
	if len(p.Command) == 0 {
		command = slices.Concat(c.command, command)
	}
	if err = cmp.Or(err, start.Values.addEnvironment(environment, &p.Program)); err != nil {
		return process.Spec{}, err
	}
	return process.Spec{
		Path: command[0],
		Args: command[1:],
		Dir:  c.folder,
		Env:  process.OwnEnvironment(environment),
		Host: sandbox.Program{
			Sandbox:   start.Routes.Sandbox,
			Network:   private,
			Contained: !c.hasInit,
			User:      &c.user,
			Clock:     start.Clock,
			Worker:    start.Worker,
		},
		Owns:      private.Has,
		Contained: !c.hasInit,
		Work:      start.Routes.Work,
	}, nil
}

// HealthCheck returns the process that runs the container's health check for a worker, or false if there is no such
// check.
func (p Program) HealthCheck(worker process.Spec) (process.Spec, bool) {
	if p.container == nil || len(p.container.health) == 0 {
		return process.Spec{}, false
	}
	check := worker
	check.Name, check.Marker, check.Owns = "the health check of "+worker.Name, worker.Marker+"/health", nil
	check.Path, check.Args = p.container.health[0], p.container.health[1:]
	return check, true
}

// StopSignal returns the signal by which a deployment asks the program to end, such as TERM.
func (p Program) StopSignal() string {
	if p.container == nil || p.container.signal == "" {
		return "TERM"
	}
	if number, err := strconv.Atoi(p.container.signal); err == nil {
		return strings.TrimPrefix(unix.SignalName(unix.Signal(number)), "SIG")
	}
	return p.container.signal
}

// Placeholders has the value of each placeholder, such as ${main.url}, for one incarnation of a worker.
type Placeholders map[string]string

// authorityFileKey is the key in placeholders for the path of the run's certificate authority.
const authorityFileKey = "lostreply.authority"

// NewPlaceholders returns placeholders that have only the worker's name.
func NewPlaceholders(worker string) Placeholders { return Placeholders{scenario.WorkerName: worker} }

// addStore adds ${NAME.url}, ${NAME.host} and so on for a store.
func (v Placeholders) addStore(name string, address *url.URL) {
	password, _ := address.User.Password()
	maps.Copy(v, Placeholders{
		name + ".url": address.String(), name + ".host": address.Hostname(), name + ".port": address.Port(),
		name + ".user": address.User.Username(), name + ".password": password,
		name + ".name": strings.TrimPrefix(address.Path, "/"),
	})
}

// addEnvironment adds the variables that system.yaml gives a program.
func (v Placeholders) addEnvironment(environment map[string]string, program *scenario.Program) error {
	for _, variable := range program.Env.Entries {
		value, err := scenario.Expand(variable.Value.Value, v)
		if err != nil {
			return fmt.Errorf("environment %s: %w", variable.Name, err)
		}
		environment[variable.Name] = value
	}
	return nil
}

// addArguments adds ${args.NAME} for each argument of a program.
func (v Placeholders) addArguments(arguments map[string]string) {
	for name, value := range arguments {
		v["args."+name] = value
	}
}

// choosePorts adds a free port of 127.0.0.1 for each ${port.NAME} that a program uses.
func (v Placeholders) choosePorts(program *scenario.Program, start Start) error {
	var texts []string
	for _, word := range program.Command {
		texts = append(texts, word.Value)
	}
	for _, variable := range program.Env.Entries {
		texts = append(texts, variable.Value.Value)
	}
	if program.Ready != nil {
		texts = append(texts, program.Ready.HTTP.Value)
	}
	for _, name := range scenario.Placeholders(strings.Join(texts, "\n")) {
		if !strings.HasPrefix(name, "port.") || v[name] != "" {
			continue
		}
		port, err := start.Starts.port(start.Worker, name)
		if err != nil {
			return fmt.Errorf("find a free port for ${%s}: %w", name, err)
		}
		v[name] = port
	}
	return nil
}

// freePort returns an unused port, from below the range in which Linux picks ports by itself. Linux could give a port
// in that range to another program before the worker listens on it.
func freePort() (port string, err error) {
	const first, count, tries = 10000, 20000, 100
	for range tries {
		port = strconv.Itoa(first + rand.IntN(count))
		var listener net.Listener
		if listener, err = net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			return port, listener.Close()
		}
	}
	return "", err
}

// commandSpec returns what to execute: the program's command with its arguments, its directory and its environment
// variables. The caller adds the other fields.
//
// The argument stores has the variables by which the program finds its stores. If private is true, the program runs in
// a private network and can't reach real services. So it may safely inherit lostreply's environment variables.
func commandSpec(
	system *scenario.System, program *scenario.Program, arguments []string, values Placeholders,
	stores map[string]string, private bool,
) (process.Spec, error) {
	command, err := commandLine(program, arguments, values)
	if err != nil {
		return process.Spec{}, err
	}
	environment := standardEnvironment(values, private)
	maps.Copy(environment, stores)
	if err := values.addEnvironment(environment, program); err != nil {
		return process.Spec{}, err
	}
	folder, err := filepath.Abs(system.Path(program.Folder.Value))
	if err != nil {
		return process.Spec{}, fmt.Errorf("working directory: %w", err)
	}
	if private {
		environment["PWD"] = folder // otherwise it would inherit the caller's directory
	}
	return process.Spec{
		Path: command[0], Args: command[1:], Dir: folder, Env: environmentOf(private, environment),
	}, nil
}

// environmentOf returns all environment variables of a program: the overrides, and those that it inherits.
func environmentOf(private bool, overrides map[string]string) []string {
	if private {
		return process.InheritedEnvironment(overrides, all.Hides)
	}
	return process.Environment(overrides)
}

// commandLine returns a program's command. Arguments for which the command has no ${args.NAME} are added at its end, as
// --NAME=VALUE.
func commandLine(program *scenario.Program, arguments []string, values Placeholders) ([]string, error) {
	referenced := map[string]bool{}
	var command []string
	for _, word := range program.Command {
		for _, name := range scenario.Placeholders(word.Value) {
			referenced[name] = true
		}
		expanded, err := scenario.Expand(word.Value, values)
		if err != nil {
			return nil, fmt.Errorf("command: %w", err)
		}
		command = append(command, expanded)
	}
	for _, name := range arguments {
		if !referenced["args."+name] {
			command = append(command, "--"+name+"="+values["args."+name])
		}
	}
	return command, nil
}

// standardEnvironment returns the environment variables that every program gets.
func standardEnvironment(values Placeholders, private bool) map[string]string {
	environment := map[string]string{"LOSTREPLY_WORKER_NAME": values[scenario.WorkerName]}
	if file := values[authorityFileKey]; private {
		maps.Copy(environment, trust.Files{PEM: file}.Variables())
		// An application starts once for each run. The sandbox keeps this cache between runs, which saves a quarter.
		environment["NODE_COMPILE_CACHE"] = filepath.Join(os.TempDir(), "node-compile-cache")
	} else if file != "" { // no SSL_CERT_FILE: the program may also call real services
		environment["NODE_EXTRA_CA_CERTS"] = file
	}
	if folder := values[scenario.InstallName]; folder != "" {
		environment["NODE_PATH"] = filepath.Join(folder, "node_modules")
	}
	return environment
}
