package run

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"lostreply/harness/sandbox/network/trust"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
)

// placeholders has the value of each placeholder, such as ${main.url}, for one incarnation of a worker.
type placeholders map[string]string

// authorityFileKey is the key in placeholders for the path of the run's certificate authority.
const authorityFileKey = "lostreply.authority"

// newPlaceholders returns placeholders that have only the worker's name.
func newPlaceholders(worker string) placeholders { return placeholders{scenario.WorkerName: worker} }

// addStore adds ${NAME.url}, ${NAME.host} and so on for a store.
func (v placeholders) addStore(name string, address *url.URL) {
	password, _ := address.User.Password()
	maps.Copy(v, placeholders{
		name + ".url": address.String(), name + ".host": address.Hostname(), name + ".port": address.Port(),
		name + ".user": address.User.Username(), name + ".password": password,
		name + ".name": strings.TrimPrefix(address.Path, "/"),
	})
}

// addArguments adds ${args.NAME} for each argument of a program.
func (v placeholders) addArguments(arguments map[string]string) {
	for name, value := range arguments {
		v["args."+name] = value
	}
}

// choosePorts adds a free port of 127.0.0.1 for each ${port.NAME} that a program uses.
func (v placeholders) choosePorts(program *scenario.Program) error {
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
		port, err := freePort()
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

// commandSpec returns what to execute: the program's command with its arguments, its folder and its environment
// variables. The caller adds the other fields.
//
// The argument stores has the variables by which the program finds its stores. If private is true, the program runs in
// a private network and can't reach real services. So it may safely inherit lostreply's environment variables.
func commandSpec(
	system *scenario.System, program *scenario.Program, arguments []string, values placeholders,
	stores map[string]string, private bool,
) (process.Spec, error) {
	command, err := commandLine(program, arguments, values)
	if err != nil {
		return process.Spec{}, err
	}
	environment := standardEnvironment(values, private)
	maps.Copy(environment, stores)
	maps.Copy(environment, program.ComposeEnv)
	for _, variable := range program.Env.Entries {
		value, err := scenario.Expand(variable.Value.Value, values)
		if err != nil {
			return process.Spec{}, fmt.Errorf("environment %s: %w", variable.Name, err)
		}
		environment[variable.Name] = value
	}
	folder, err := filepath.Abs(system.Path(program.Folder.Value))
	if err != nil {
		return process.Spec{}, fmt.Errorf("working directory: %w", err)
	}
	if private {
		environment["PWD"] = folder // otherwise it would inherit the caller's folder
	}
	return process.Spec{
		Path: command[0], Args: command[1:], Dir: folder, Env: environmentOf(private, environment),
	}, nil
}

// environmentOf returns all environment variables of a program: the overrides, and those that it inherits.
func environmentOf(private bool, overrides map[string]string) []string {
	if private {
		return process.InheritedEnvironment(overrides)
	}
	return process.Environment(overrides)
}

// commandLine returns a program's command. Arguments for which the command has no ${args.NAME} are added at its end, as
// --NAME=VALUE.
func commandLine(program *scenario.Program, arguments []string, values placeholders) ([]string, error) {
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
func standardEnvironment(values placeholders, private bool) map[string]string {
	environment := map[string]string{"LOSTREPLY_WORKER_NAME": values[scenario.WorkerName]}
	if file := values[authorityFileKey]; private {
		maps.Copy(environment, trust.Files{PEM: file}.Variables())
	} else if file != "" { // no SSL_CERT_FILE: the program may also call real services
		environment["NODE_EXTRA_CA_CERTS"] = file
	}
	if folder := values[scenario.InstallName]; folder != "" {
		environment["NODE_PATH"] = filepath.Join(folder, "node_modules")
	}
	return environment
}
