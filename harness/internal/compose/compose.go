// Package compose reads Compose files (https://compose-spec.io) as `docker compose` does, and returns each service as a
// plain value. It starts nothing, and reads no image.
package compose

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v3"

	"lostreply/harness/internal/input"
)

// Project is an application in one or more Compose files.
type Project struct {
	// Folder is the absolute path of the directory that contains the first Compose file.
	Folder string
	// Services lists the services of all profiles, dependencies first.
	Services []*Service
	// Profiles lists the profiles that COMPOSE_PROFILES enables.
	Profiles []string
}

// Service returns the named service, or nil.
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

// Find returns the Compose file in the current directory, or "".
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
	text, _ := input.ReadConfig(file)
	var keys map[string]yaml.Node
	if yaml.Unmarshal(text, &keys) != nil {
		return strings.Contains(filepath.Base(file), "compose")
	}
	has := func(key string) bool { return keys[key].Kind != 0 }
	return (has("services") || has("include")) && !has("system") && !has("steps")
}

// WithOverride returns file followed by its override file (compose.override.yaml), if file has a default name such as
// compose.yaml and the override exists.
func WithOverride(file string) []string {
	for _, name := range cli.DefaultOverrideFileNames {
		override := filepath.Join(filepath.Dir(file), name)
		if _, err := os.Stat(override); err == nil && slices.Contains(cli.DefaultFileNames, filepath.Base(file)) {
			return []string{file, override}
		}
	}
	return []string{file}
}

// Load reads and merges Compose files; later files override earlier ones. An error that affects only one service is
// stored in that Service.Err instead of being returned.
func Load(files []string) (*Project, error) {
	folder := filepath.Dir(files[0])
	for _, file := range append([]string{filepath.Join(folder, ".env")}, files...) {
		if err := input.CheckConfig(file); err != nil {
			return nil, err
		}
	}
	logrus.SetOutput(io.Discard) // the library's warnings would come at each reading
	loaded, variables, err := merge(files)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", fileWith(err, files), variables.explain(err))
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
		service.Env = env
		if err := cmp.Or(variables.missingIn(config, service.Mounts), err); err != nil {
			service.Err = fmt.Errorf("%w (in %s)", err, strings.Join(files, " and "))
		}
		// A placeholder value would mean nothing to the user.
		service.Unsupported = slices.DeleteFunc(service.Unsupported, func(what string) bool {
			return variables.missingIn(what) != nil
		})
		p.Services = append(p.Services, service)
	}
	for _, name := range loaded.ServiceNames() {
		add(name)
	}
	return p, nil
}

func merge(files []string) (*types.Project, *variables, error) {
	variables := &variables{unset: map[string][]string{}}
	loaded, err := variables.load(files)
	for err != nil && variables.requireCauses(err) {
		loaded, err = variables.load(files)
	}
	return loaded, variables, err
}

// fileWith returns the first file after which merging gives an error. The library names the file only in some errors.
func fileWith(err error, files []string) string {
	for i, file := range files[:len(files)-1] {
		if _, _, early := merge(files[:i+1]); early != nil && early.Error() == err.Error() {
			return file
		}
	}
	return files[len(files)-1]
}

// environmentOf returns the variables of a service, with those of its env_file.
func environmentOf(project *types.Project, config types.ServiceConfig) (map[string]string, error) {
	for _, each := range config.EnvFiles {
		if err := input.CheckConfig(each.Path); err != nil {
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

// irregularFiles is a compose-go resource loader that rejects FIFOs and devices named by `include` or `extends`. Its
// value is the base directory for relative paths.
type irregularFiles string

func (f irregularFiles) check(path string) error {
	if !filepath.IsAbs(path) {
		path = filepath.Join(string(f), path)
	}
	return input.CheckConfig(path)
}

func (f irregularFiles) Accept(path string) bool { return f.check(path) != nil }
func (f irregularFiles) Dir(string) string       { return string(f) }
func (f irregularFiles) Load(_ context.Context, path string) (string, error) {
	return "", f.check(path)
}
