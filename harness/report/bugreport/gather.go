package bugreport

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"lostreply/harness/input"
	"lostreply/harness/scenario"
)

// maxBytes is the greatest size of all files of a page together: an issue on GitHub may have 65,536 characters.
const maxBytes = 60 << 10

// Gather reads the files that a scenario needs: all text files below Root. It leaves out the scenarios in others
// (except s), hidden files, and what is in the list ignored. It conceals secrets. It fails if the files are too large
// for a page.
func Gather(s *scenario.Scenario, others []*scenario.Scenario) ([]File, error) {
	root, err := Root(s)
	if err != nil {
		return nil, err
	}
	realRoot, err := filepath.EvalSymlinks(root)
	if err != nil {
		return nil, fmt.Errorf("gather the files: %w", err)
	}
	var files []File
	size := 0
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path != root && strings.HasPrefix(entry.Name(), "."), ignored[entry.Name()], ignored[filepath.Ext(path)]:
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		case path != absolute(s.File) && isScenarioFile(path, others):
			return nil
		}
		if entry.IsDir() {
			return nil
		}
		target, err := filepath.EvalSymlinks(path)
		if err != nil || !strings.HasPrefix(target, realRoot+string(filepath.Separator)) || input.Check(path) != nil {
			return nil // a link to a file outside, or a socket or FIFO that a program has left
		}
		text, err := input.ReadFile(path)
		if err != nil || !utf8.Valid(text) {
			return err
		}
		if size += len(text); size > maxBytes {
			return fmt.Errorf("%s contains more than %d KB, which is too much for a report: write a small program that "+
				"fails in the same way, in a folder of its own", root, maxBytes>>10)
		}
		name, err := filepath.Rel(root, path)
		files = append(files, File{Name: filepath.ToSlash(name), Text: strings.TrimSuffix(string(text), "\n") + "\n"})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("gather the files: %w", err)
	}
	secrets := s.Secrets()
	for i := range files {
		files[i].Text = secrets.Conceal(files[i].Text)
		if filepath.Base(files[i].Name) == "package.json" {
			files[i].Text = withInstalledVersions(files[i].Text, filepath.Join(root, filepath.Dir(files[i].Name)))
		}
	}
	return files, nil
}

// Binaries returns the commands of a scenario's system that are binary files in its folders. A page can't contain them,
// so somebody has to build them.
func Binaries(s *scenario.Scenario) []string {
	var binaries []string
	for _, entry := range s.System.Programs.Entries {
		command := entry.Value.Command[0].Value
		if entry.Value.Build != nil || !strings.Contains(command, "/") || filepath.IsAbs(command) {
			continue
		}
		text, err := input.ReadFile(filepath.Join(s.System.Folder, entry.Value.Folder.Value, command))
		if err == nil && !utf8.Valid(text) {
			binaries = append(binaries, command)
		}
	}
	slices.Sort(binaries)
	return slices.Compact(binaries)
}

// ignored are the names and extensions of generated files, and of documents.
var ignored = map[string]bool{
	"node_modules": true, "__pycache__": true, "evidence": true, "package-lock.json": true, "yarn.lock": true,
	"pnpm-lock.yaml": true, ".svg": true, ".html": true, ".md": true, ".log": true,
}

// Root is the innermost folder that contains the scenario, its system and all programs.
func Root(s *scenario.Scenario) (string, error) {
	root := absolute(s.System.Folder)
	folders := []string{filepath.Dir(absolute(s.File))}
	for _, entry := range s.System.Programs.Entries {
		program := &entry.Value
		folders = append(folders, filepath.Join(root, program.Folder.Value))
		if program.Build != nil {
			module, err := scenario.ModuleRoot(s.System.Folder)
			if err != nil {
				return "", fmt.Errorf("gather the files: %w", err)
			}
			folders = append(folders, module)
		}
	}
	for _, folder := range folders {
		for !strings.HasPrefix(folder+"/", strings.TrimSuffix(root, "/")+"/") {
			root = filepath.Dir(root)
		}
	}
	return root, nil
}

func absolute(path string) string {
	abs, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	return abs
}

func isScenarioFile(path string, scenarios []*scenario.Scenario) bool {
	return slices.ContainsFunc(scenarios, func(s *scenario.Scenario) bool { return absolute(s.File) == path })
}

// withInstalledVersions replaces the version ranges of a package.json by the versions that are installed.
func withInstalledVersions(text, folder string) string {
	var manifest map[string]any
	if json.Unmarshal([]byte(text), &manifest) != nil {
		return text
	}
	for _, kind := range []string{"dependencies", "devDependencies"} {
		dependencies, _ := manifest[kind].(map[string]any)
		for name := range dependencies {
			if version := installedVersion(folder, name); version != "" {
				dependencies[name] = version
			}
		}
	}
	data, err := json.MarshalIndent(manifest, "", "  ")
	if err != nil {
		return text
	}
	return string(data) + "\n"
}

// installedVersion is the version of an npm package; empty if it is not installed.
func installedVersion(folder, name string) string {
	var manifest struct{ Version string }
	text, err := input.ReadFile(filepath.Join(folder, "node_modules", filepath.FromSlash(name), "package.json"))
	if errors.Join(err, json.Unmarshal(text, &manifest)) != nil {
		return ""
	}
	return manifest.Version
}
