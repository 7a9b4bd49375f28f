package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// selection holds the flags and arguments that select scenarios.
type selection struct {
	Paths []string `arg:"" optional:"" help:"Scenario files, directories, or names of systems. Default: the directories 'scenarios' and 'lostreply-tests'." type:"path"`
	Match string   `name:"run" help:"Only scenarios whose name matches this regular expression." placeholder:"REGEX"`
	Tag   []string `help:"Only scenarios with one of these tags." placeholder:"TAG"`
	Shard string   `help:"Split the scenarios into N shards, and select only shard I, such as 1/3. run also splits the faults of each search: see join." placeholder:"I/N"`

	splitsSearches bool // every shard gets every search
}

// selected holds the scenarios and systems that match a selection.
type selected struct {
	scenarios   []*scenario.Scenario
	ofAllShards []*scenario.Scenario // scenarios, before --shard
	loaded      []*scenario.Scenario // all scenarios in the paths, before filtering by flags
	complete    []*scenario.System   // systems whose scenarios are all in the paths
	systems     []*scenario.System
	leftOut     []string // names of scenarios that are tagged slow, and were not named
	tags        []string // all tags of the loaded scenarios
}

// paths returns the given paths, or the default directories.
func (s selection) paths() []string {
	if len(s.Paths) == 0 {
		return defaultDirs()
	}
	paths := make([]string, len(s.Paths))
	for i, path := range s.Paths {
		paths[i] = relative(path)
	}
	return paths
}

// load reads the files and chooses the scenarios. It fails if no scenario is chosen, because a run of nothing must not
// look like a pass.
func (s selection) load() (selected, error) {
	var chosen selected
	var errs []error
	var problems yaml.Problems
	if _, err := os.Stat(s.paths()[0]); err != nil && len(s.Paths) == 0 {
		if _, err := os.Stat(scenario.SystemFile); err == nil {
			return selected{}, usageError{fmt.Errorf("this directory has a %s: to use its scenarios, add the path `.`",
				scenario.SystemFile)}
		}
		return selected{}, usageError{
			fmt.Errorf("there are no scenarios here yet. To write the first, run: %s init "+
				"'npm run worker'", commandName()),
		}
	}
	for _, path := range s.paths() {
		path, suite, err := loadTarget(path)
		if inFiles := (yaml.Problems{}); errors.As(err, &inFiles) {
			problems = append(problems, inFiles...)
			continue
		} else if err != nil {
			errs = append(errs, err)
			continue
		}
		askedForSlow := len(s.Paths) > 0 && allSlow(suite.Scenarios)
		chosen.addSystems(suite.Systems)
		chosen.addComplete(path, suite.Systems)
		chosen.loaded = append(chosen.loaded, suite.Scenarios...)
		for _, sc := range suite.Scenarios {
			if !askedForSlow && len(s.Tag) == 0 && sc.IsSlow() {
				chosen.leftOut = append(chosen.leftOut, sc.Name())
				continue
			}
			chosen.scenarios = append(chosen.scenarios, sc)
		}
	}
	if err := errors.Join(append(errs, problems.Err())...); err != nil {
		return selected{}, usageError{err}
	}
	chosen.tags = tagsOf(chosen.loaded)
	return chosen, s.filter(&chosen)
}

// addSystems adds systems that are not in the list yet.
func (c *selected) addSystems(systems []*scenario.System) {
	for _, system := range systems {
		known := func(other *scenario.System) bool { return other.File == system.File }
		if !slices.ContainsFunc(c.systems, known) {
			c.systems = append(c.systems, system)
		}
	}
}

// addComplete adds the systems whose whole directory is in the path.
func (c *selected) addComplete(path string, systems []*scenario.System) {
	if filepath.Base(path) == scenario.SystemFile {
		path = filepath.Dir(path)
	}
	root, err := filepath.Abs(path)
	for _, system := range systems {
		dir, absErr := filepath.Abs(system.Folder)
		rel, relErr := filepath.Rel(root, dir)
		if errors.Join(err, absErr, relErr) == nil && filepath.IsLocal(rel) {
			c.complete = append(c.complete, system)
		}
	}
}

func hasAnyTag(s *scenario.Scenario, tags []string) bool {
	return slices.ContainsFunc(tags, s.HasTag)
}

func allSlow(scenarios []*scenario.Scenario) bool {
	return !slices.ContainsFunc(scenarios, func(s *scenario.Scenario) bool { return !s.IsSlow() })
}

// filter keeps the scenarios that the flags choose.
func (s selection) filter(chosen *selected) error {
	chosen.scenarios = distinct(chosen.scenarios)
	if s.Match != "" {
		pattern, err := regexp.Compile(s.Match)
		if err != nil {
			return usageError{fmt.Errorf("--run is not a regular expression: %w", err)}
		}
		chosen.keep(func(s *scenario.Scenario) bool { return pattern.MatchString(s.Name()) })
	}
	if err := s.checkTags(chosen.tags); err != nil {
		return err
	}
	if len(s.Tag) > 0 {
		chosen.keep(func(sc *scenario.Scenario) bool { return hasAnyTag(sc, s.Tag) })
	}
	if err := s.shard(chosen); err != nil {
		return err
	}
	if len(chosen.scenarios) == 0 {
		return usageError{fmt.Errorf("%w selected, so nothing was tested%s%s",
			scenario.ErrNothingSelected, leftOutNote(chosen.leftOut), s.tagNote(chosen.tags))}
	}
	return nil
}

// checkTags refuses a tag that no scenario has. Otherwise, a misspelt tag among valid ones would go unnoticed.
func (s selection) checkTags(tags []string) error {
	for _, tag := range s.Tag {
		if !slices.Contains(tags, tag) && tag != scenario.SlowTag {
			return usageError{fmt.Errorf("--tag: %s", yaml.Unknown("tag", tag, tags))}
		}
	}
	return nil
}

// tagsOf returns the tags of the scenarios, sorted.
func tagsOf(scenarios []*scenario.Scenario) []string {
	var tags []string
	for _, s := range scenarios {
		for _, tag := range s.Tags {
			tags = append(tags, tag.Value)
		}
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}

// distinct removes repeated scenarios: paths may overlap.
func distinct(scenarios []*scenario.Scenario) []*scenario.Scenario {
	seen := map[string]bool{}
	var kept []*scenario.Scenario
	for _, s := range scenarios {
		key := s.File + "\x00" + s.Case
		if !seen[key] {
			kept = append(kept, s)
		}
		seen[key] = true
	}
	return kept
}

func (c *selected) keep(wanted func(*scenario.Scenario) bool) {
	c.scenarios = slices.DeleteFunc(c.scenarios, func(s *scenario.Scenario) bool { return !wanted(s) })
}

// shard keeps every Nth scenario, beginning with the Ith.
func (s selection) shard(chosen *selected) error {
	i, n, err := parseShard(s.Shard)
	if err != nil || n == 0 {
		return err
	}
	index := -1
	chosen.ofAllShards = slices.Clone(chosen.scenarios)
	chosen.keep(func(each *scenario.Scenario) bool {
		if s.splitsSearches && each.Faults != nil {
			return true
		}
		index++
		return index%n == i-1
	})
	return nil
}

// parseShard reads I/N. An empty string gives 0 and 0.
func parseShard(shard string) (i, n int, err error) {
	if shard == "" {
		return 0, 0, nil
	}
	index, total, found := strings.Cut(shard, "/")
	i, indexErr := strconv.Atoi(index)
	n, totalErr := strconv.Atoi(total)
	if !found || indexErr != nil || totalErr != nil || i < 1 || n < i {
		return 0, 0, usageError{
			fmt.Errorf("--shard %s: expected I/N with 1 <= I <= N, such as 1/3", shard)}
	}
	return i, n, nil
}

// tagNote lists the existing tags, if --tag was given.
func (s selection) tagNote(tags []string) string {
	if len(s.Tag) == 0 {
		return ""
	}
	if len(tags) == 0 {
		return "; no scenario has a tag"
	}
	return "; tags: " + strings.Join(tags, ", ")
}

// pluralise formats a count with its noun: "1 scenario", "2 scenarios".
func pluralise(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// summariseNames lists the names of scenarios. For a matrix, it gives only the number of cases, because there may be
// hundreds.
func summariseNames(names []string) string {
	var listed []string
	cases := map[string]int{}
	for _, name := range names {
		id, _, _ := strings.Cut(name, "[")
		if cases[id]++; cases[id] == 1 {
			listed = append(listed, id)
		}
	}
	for i, id := range listed {
		if cases[id] > 1 {
			listed[i] = fmt.Sprintf("%s (%s)", id, pluralise(cases[id], "case"))
		}
	}
	return strings.Join(listed, ", ")
}

func leftOutNote(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d left out, tagged slow: to run them, give their path or --tag)", len(names))
}

// A target is an argument that names scenarios: a file, a directory, or the name of a system.

// defaultDirs returns the directories to load when no path is given.
func defaultDirs() []string {
	const suite = "scenarios"
	if _, err := os.Stat(project.DefaultDir); err != nil {
		return []string{suite} // even if it is missing, so that error messages name it
	}
	own, _ := scenario.FilesBelow(project.DefaultDir)
	switch {
	case !hasSystemBelow(suite): // missing, or another program's
		return []string{project.DefaultDir}
	case len(own) == 0:
		return []string{suite}
	}
	return []string{suite, project.DefaultDir}
}

func hasSystemBelow(dir string) (found bool) {
	_ = filepath.WalkDir(dir+"/", func(path string, _ fs.DirEntry, _ error) error { // what can't be read has none
		found = found || filepath.Base(path) == scenario.SystemFile
		return nil
	})
	return found
}

// loadTarget loads a file or a directory. If path does not exist or has no scenario, loadTarget takes it as the name of
// a system. It also returns the path that it really loaded.
func loadTarget(path string) (string, *scenario.Suite, error) {
	suite, err := scenario.Load(step.All(), path)
	_, statErr := os.Stat(path)
	noScenarios := statErr != nil || errors.Is(err, scenario.ErrNothingSelected)
	if err == nil || !noScenarios || filepath.Base(path) != path {
		return path, suite, err
	}
	dir, name, resolveErr := resolveTarget(path)
	if resolveErr != nil || name == "" {
		if file := findScenarioFile(path); file != "" {
			return path, nil, fmt.Errorf("no file or directory %s, but a scenario has that name: use --run %s, "+
				"or %s", path, path, file)
		}
		return path, nil, errors.Join(err, resolveErr)
	}
	if suite, err = scenario.Load(step.All(), dir); err != nil {
		return path, nil, err
	}
	suite.Scenarios = slices.DeleteFunc(suite.Scenarios, func(s *scenario.Scenario) bool {
		return s.System.Name.Value != name // a system's directory may contain other systems
	})
	suite.Systems = slices.DeleteFunc(suite.Systems, func(system *scenario.System) bool {
		return system.Name.Value != name
	})
	return dir, suite, nil
}

// resolveTarget returns a target's path. If the target names a system, it returns the system's directory and name. A
// word that is both a system's name and a path means the system: the directory with a system's source code often has
// its name.
func resolveTarget(target string) (path, name string, err error) {
	_, statErr := os.Stat(target)
	if statErr == nil && filepath.Base(target) != target {
		return relative(target), "", nil
	}
	suite, err := scenario.Load(step.All(), defaultDirs()...)
	if err != nil && statErr == nil {
		return target, "", nil
	}
	if err != nil {
		return "", "", usageError{fmt.Errorf("%s: no such file or directory, and no system: %w", target, err)}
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
	return "", "", usageError{fmt.Errorf("%s: no such file or directory; %s", target,
		yaml.Unknown("system", target, names))}
}

// findScenarioFile is the file of the scenario with this name; empty if there is none.
func findScenarioFile(name string) string {
	suite, err := scenario.Load(step.All(), defaultDirs()...)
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

// relative shortens a path that is in the working directory.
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
