package compose

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"
)

// variables tracks the variables that Compose files reference but that are not set.
type variables struct {
	// missing lists the required variables (${NAME:?}). The library would reject the whole file, even if they occur
	// only in a service that does not run. So each gets a placeholder value that is valid as a string, a number and a
	// port.
	missing []*template.MissingRequiredError
	// unset lists the variables without a default, which expand to "", keyed by the interpolated string.
	unset map[string][]string
	// required lists the keys of unset that the library rejected. Their variables count as missing.
	required []string
}

func standIn(index int) string { return strconv.Itoa(64317 + index) }

// load parses the Compose files, and records the variables that they reference but that are not set.
func (v *variables) load(files []string) (*types.Project, error) {
	v.missing = nil
	options, err := cli.NewProjectOptions(
		files,
		cli.WithOsEnv,
		cli.WithEnvFiles(),
		cli.WithDotEnv,
		cli.WithoutEnvironmentResolution,
		cli.WithResourceLoader(irregularFiles(filepath.Dir(files[0]))),
		cli.WithProfiles([]string{"*"}),
		cli.WithLoadOptions(func(o *loader.Options) {
			if o.Interpolate != nil { // it is not while the files are only read
				o.Interpolate.Substitute = v.substitute
			}
		}),
	)
	if err != nil {
		return nil, err
	}
	return options.LoadProject(context.Background())
}

func (v *variables) substitute(text string, lookup template.Mapping) (string, error) {
	result, err := template.Substitute(text, lookup)
	missing, isMissing := errors.AsType[*template.MissingRequiredError](err)
	if err == nil {
		for name, use := range template.ExtractVariables(map[string]any{"": text}, template.DefaultPattern) {
			if _, isSet := lookup(name); isSet || use.DefaultValue != "" {
				continue
			}
			if slices.Contains(v.required, result) {
				missing, isMissing = &template.MissingRequiredError{Variable: name}, true
			}
			v.unset[result] = append(v.unset[result], name)
		}
	}
	if !isMissing {
		return result, err
	}
	value := standIn(len(v.missing))
	v.missing = append(v.missing, missing)
	result, err = v.substitute(text, func(name string) (string, bool) {
		if name == missing.Variable {
			return value, true
		}
		return lookup(name)
	})
	if strings.HasPrefix(result, value+":/") { // as a name, it would be a volume that the file does not have
		result = "/" + result
	}
	return result, err
}

// requireCauses marks the unset variables that caused the load error err as required, and reports whether it found new
// ones. For example, if err quotes ":/go", the expansion of "${GOPATH}:/go", then GOPATH is the cause.
func (v *variables) requireCauses(err error) bool {
	before := len(v.required)
	for result := range v.unset {
		if result != "" && strings.Contains(err.Error(), " "+result+":") && !slices.Contains(v.required, result) {
			v.required = append(v.required, result)
		}
	}
	return len(v.required) > before
}

// explain appends the names of unset variables to a load error, because they may have caused it.
func (v *variables) explain(err error) error {
	if len(v.missing) > 0 {
		return fmt.Errorf("%w (%w)", err, *v.missing[0])
	}
	if names := slices.Concat(slices.Collect(maps.Values(v.unset))...); len(names) > 0 {
		slices.Sort(names)
		return fmt.Errorf("%w (not set: %s)", err, strings.Join(slices.Compact(names), ", "))
	}
	return err
}

// missingIn returns an error if any part of a service's configuration contains a missing variable's placeholder.
func (v *variables) missingIn(parts ...any) error {
	text, _ := yaml.Marshal(parts) // they were read from YAML
	for i, missing := range v.missing {
		if strings.Contains(string(text), standIn(i)) {
			return fmt.Errorf("%w: set it, or put it into .env", *missing)
		}
	}
	return nil
}
