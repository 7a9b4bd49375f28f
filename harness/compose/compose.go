// Package compose reads Compose files (https://compose-spec.io) as `docker compose` does, and returns each service as a
// plain value. It starts nothing, and reads no image.
package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v3"

	"lostreply/harness/input"
)

// Project is an application in one or more Compose files.
type Project struct {
	// Folder is that of the first file, as an absolute path.
	Folder string
	// Services are those of all profiles. Each comes after those that it depends on.
	Services []*Service
	// Profiles are those that COMPOSE_PROFILES turns on.
	Profiles []string
}

// Service returns the service with a name, or nil.
func (p *Project) Service(name string) *Service {
	for _, each := range p.Services {
		if each.Name == name {
			return each
		}
	}
	return nil
}

// Names returns the names of all services.
func (p *Project) Names() (names []string) {
	for _, each := range p.Services {
		names = append(names, each.Name)
	}
	return names
}

// Find returns the Compose file in the current folder, or "".
func Find() string {
	for _, name := range cli.DefaultFileNames {
		if _, err := os.Stat(name); err == nil {
			return name
		}
	}
	return ""
}

// IsFile reports whether a YAML file is a Compose file, and not a scenario.
func IsFile(file string) bool {
	text, _ := input.ReadFile(file)
	var keys map[string]yaml.Node
	if yaml.Unmarshal(text, &keys) != nil {
		return strings.Contains(filepath.Base(file), "compose")
	}
	has := func(key string) bool { return keys[key].Kind != 0 }
	return (has("services") || has("include")) && !has("system") && !has("steps")
}

// WithOverride returns a file and, if it has a default name such as compose.yaml, the compose.override.yaml beside it.
func WithOverride(file string) []string {
	for _, name := range cli.DefaultOverrideFileNames {
		override := filepath.Join(filepath.Dir(file), name)
		if _, err := os.Stat(override); err == nil && slices.Contains(cli.DefaultFileNames, filepath.Base(file)) {
			return []string{file, override}
		}
	}
	return []string{file}
}

// Load reads files, of which each overrides those before it. What concerns only one service is in its Service.Err.
func Load(files []string) (*Project, error) {
	folder := filepath.Dir(files[0])
	for _, file := range append([]string{filepath.Join(folder, ".env")}, files...) {
		if err := input.Check(file); err != nil {
			return nil, err
		}
	}
	logrus.SetOutput(io.Discard) // the library's warnings would come at each reading
	var missing missingVariables
	options, err := cli.NewProjectOptions(files, cli.WithOsEnv, cli.WithEnvFiles(), cli.WithDotEnv,
		cli.WithoutEnvironmentResolution, cli.WithResourceLoader(irregularFiles(folder)), cli.WithProfiles([]string{"*"}),
		cli.WithLoadOptions(func(o *loader.Options) {
			if o.Interpolate != nil { // it is not while the files are only read
				o.Interpolate.Substitute = missing.substitute
			}
		}))
	if err != nil {
		return nil, err
	}
	loaded, err := options.LoadProject(context.Background())
	if err != nil && len(missing) > 0 { // the stand-in may be the cause
		return nil, fmt.Errorf("%w (%w)", err, missing[0])
	}
	if err != nil {
		return nil, err
	}
	p := &Project{Folder: loaded.WorkingDir, Profiles: strings.Split(loaded.Environment["COMPOSE_PROFILES"], ",")}
	var add func(name string)
	add = func(name string) { // the library has refused cycles
		config, exists := loaded.Services[name]
		if !exists || p.Service(name) != nil {
			return
		}
		for _, other := range slices.Sorted(maps.Keys(config.DependsOn)) {
			add(other)
		}
		env, err := environmentOf(loaded, config)
		service := serviceOf(loaded, config)
		service.Env, service.Err = env, cmp.Or(missing.usedBy(config, service.Mounts), err)
		p.Services = append(p.Services, service)
	}
	for _, name := range loaded.ServiceNames() {
		add(name)
	}
	return p, nil
}

// environmentOf returns the variables of a service, with those of its env_file.
func environmentOf(project *types.Project, config types.ServiceConfig) (map[string]string, error) {
	for _, each := range config.EnvFiles {
		if err := input.Check(each.Path); err != nil {
			return nil, err
		}
	}
	alone := types.Project{Services: types.Services{config.Name: config}, Environment: project.Environment}
	resolved, err := alone.WithServicesEnvironmentResolved(false)
	if err == nil {
		config = resolved.Services[config.Name]
	}
	values := map[string]string{}
	for name, value := range config.Environment {
		if value != nil {
			values[name] = *value
		}
	}
	return values, err
}

// missingVariables are those in ${NAME:?} that have no value. The library would refuse the whole file, although they may
// be in a service that does not run. So each gets a stand-in, which is valid as a text, as a number and as a port.
type missingVariables []*template.MissingRequiredError

func standIn(index int) string { return strconv.Itoa(64317 + index) }

func (m *missingVariables) substitute(text string, lookup template.Mapping) (string, error) {
	result, err := template.Substitute(text, lookup)
	missing, ok := errors.AsType[*template.MissingRequiredError](err)
	if !ok {
		return result, err
	}
	value := standIn(len(*m))
	*m = append(*m, missing)
	return m.substitute(text, func(name string) (string, bool) {
		if name == missing.Variable {
			return value, true
		}
		return lookup(name)
	})
}

func (m missingVariables) usedBy(parts ...any) error {
	text, _ := yaml.Marshal(parts) // they were read from YAML
	for i, missing := range m {
		if strings.Contains(string(text), standIn(i)) {
			return fmt.Errorf("%w: set it, or put it into .env", missing)
		}
	}
	return nil
}

// irregularFiles refuses a FIFO or a device that a Compose file in this folder includes or extends.
type irregularFiles string

func (f irregularFiles) check(path string) error {
	if !filepath.IsAbs(path) {
		path = filepath.Join(string(f), path)
	}
	return input.Check(path)
}

func (f irregularFiles) Accept(path string) bool { return f.check(path) != nil }
func (f irregularFiles) Dir(string) string       { return string(f) }
func (f irregularFiles) Load(_ context.Context, path string) (string, error) {
	return "", f.check(path)
}
