package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
)

// A target is an argument that names scenarios: a file, a folder, or the name of a system.

// defaultFolders hold the scenarios that run when no path is given: the user's own, and those that `try` has written.
func defaultFolders() []string {
	const handWritten, generated = "scenarios", "lostreply-tests"
	folders := slices.DeleteFunc([]string{handWritten, generated}, func(folder string) bool {
		_, err := os.Stat(folder)
		return err != nil
	})
	if len(folders) == 0 {
		return []string{handWritten} // so that error messages name this folder as missing
	}
	return folders
}

// loadTarget loads a file or a folder. If path does not exist or has no scenario, loadTarget takes it as the name of
// a system. It also returns the path that it really loaded.
func loadTarget(path string) (string, *scenario.Suite, error) {
	if filepath.Ext(path) == ".md" {
		return path, nil, fmt.Errorf("%s is a Markdown page, which lostreply does not run. If it is a bug report, read "+
			"its files, save them in an empty folder, and run the scenario there", path)
	}
	suite, err := scenario.Load(step.All(), path)
	_, statErr := os.Stat(path)
	noScenarios := statErr != nil || errors.Is(err, scenario.ErrNothingSelected)
	if err == nil || !noScenarios || filepath.Base(path) != path {
		return path, suite, err
	}
	folder, name, resolveErr := resolveTarget(path)
	if resolveErr != nil || name == "" {
		if file := findScenarioFile(path); file != "" {
			return path, nil, fmt.Errorf("no file or folder %s, but a scenario has that name: use --run %s, "+
				"or %s", path, path, file)
		}
		return path, nil, errors.Join(err, resolveErr)
	}
	if suite, err = scenario.Load(step.All(), folder); err != nil {
		return path, nil, err
	}
	suite.Scenarios = slices.DeleteFunc(suite.Scenarios, func(s *scenario.Scenario) bool {
		return s.System.Name.Value != name // below a system's folder there may be others
	})
	suite.Systems = slices.DeleteFunc(suite.Systems, func(system *scenario.System) bool {
		return system.Name.Value != name
	})
	return folder, suite, nil
}

// resolveTarget returns a target's path. If the target names a system, it returns the system's folder and name. A word
// that is both a system's name and a path means the system: the folder with a system's source code often has its name.
func resolveTarget(target string) (path, name string, err error) {
	_, statErr := os.Stat(target)
	if statErr == nil && filepath.Base(target) != target {
		return relative(target), "", nil
	}
	suite, err := scenario.Load(step.All(), defaultFolders()...)
	if err != nil && statErr == nil {
		return target, "", nil
	}
	if err != nil {
		return "", "", usageError{fmt.Errorf("%s: no such file or folder, and no system: %w", target, err)}
	}
	var names []string
	for _, system := range suite.Systems {
		if system.Name.Value == target {
			return system.Folder, target, nil
		}
		names = append(names, system.Name.Value)
	}
	if statErr == nil {
		return target, "", nil
	}
	return "", "", usageError{fmt.Errorf("%s: no such file or folder; %s", target,
		yaml.Unknown("system", target, names))}
}

// findScenarioFile is the file of the scenario with this name; empty if there is none.
func findScenarioFile(name string) string {
	suite, err := scenario.Load(step.All(), defaultFolders()...)
	if err != nil {
		return ""
	}
	for _, s := range suite.Scenarios {
		if s.ID.Value == name {
			return s.File
		}
	}
	return ""
}

// relative shortens a path that is in the working folder.
func relative(path string) string {
	workDir, err := os.Getwd()
	if err != nil {
		return path
	}
	if short, inside := strings.CutPrefix(path, workDir+string(os.PathSeparator)); inside {
		return short
	}
	return path
}
