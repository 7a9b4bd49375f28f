package bugreport

import (
	"context"
	"encoding/json"
	"maps"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario"
)

// Versions lists the versions of a scenario's libraries, and of the languages that run its programs. It leaves out what
// it can't find.
func Versions(ctx context.Context, s *scenario.Scenario, files []File) []string {
	libraries, commands := map[string]string{}, map[string]bool{}
	for _, entry := range s.System.Programs.Entries {
		program := &entry.Value
		maps.Copy(libraries, s.System.RequirementsOf(program, s.Variant.Value).Packages)
		commands[program.Command[0].Value] = true
		if program.Build != nil {
			commands["go"] = true
		}
	}
	pythonModules := ""
	for _, file := range files {
		switch {
		case path.Base(file.Name) == "package.json":
			var manifest struct{ Dependencies map[string]string }
			_ = json.Unmarshal([]byte(file.Text), &manifest) // a broken file adds no libraries
			maps.Copy(libraries, manifest.Dependencies)
		case path.Base(file.Name) == "go.mod":
			maps.Copy(libraries, goRequirements(file.Text))
		case path.Ext(file.Name) == ".py":
			for _, match := range pythonImport.FindAllStringSubmatch(file.Text, -1) {
				pythonModules += " " + match[1]
			}
		}
	}
	var versions []string
	for _, name := range slices.Sorted(maps.Keys(libraries)) {
		versions = append(versions, name+" "+libraries[name])
	}
	for _, command := range slices.Sorted(maps.Keys(commands)) {
		arguments := []string{"--version"}
		switch name := filepath.Base(command); {
		case name == "go":
			arguments = []string{"version"}
		case strings.HasPrefix(name, "python"):
			arguments = []string{"-c", pythonVersions, pythonModules}
		case !slices.Contains([]string{"node", "bun", "deno", "ruby", "php", "java"}, name):
			continue
		}
		output, _ := exec.CommandContext(ctx, command, arguments...).Output() // a command that is missing has no version
		if first, _, _ := strings.Cut(string(output), "\n"); strings.HasPrefix(first, "v") {
			versions = append(versions, filepath.Base(command)+" "+first[1:])
		} else if first != "" {
			versions = append(versions, first)
		}
	}
	return versions
}

// pythonImport matches the modules that a Python program imports.
var pythonImport = regexp.MustCompile(`(?m)^\s*(?:import|from) (\w+)`)

// pythonVersions prints the version of Python, and of the packages that contain the given modules.
const pythonVersions = `
import importlib.metadata as known, platform, sys
packages = {p for m in sys.argv[1].split() for p in known.packages_distributions().get(m, [])}
print(*[p + " " + known.version(p) for p in sorted(packages)], "Python " + platform.python_version(), sep=", ")`

// goRequirements returns the versions of the direct dependencies in a go.mod, by module.
func goRequirements(text string) map[string]string {
	modules := map[string]string{}
	for line := range strings.Lines(text) {
		words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(line), "require "))
		if len(words) == 2 && strings.HasPrefix(words[1], "v") {
			modules[words[0]] = words[1]
		}
	}
	return modules
}
