package project

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Open returns the system that system.yaml and the flags describe. The flags take precedence. It fails if a file or a
// flag is invalid.
func Open(dir *Dir, f Flags) (*System, error) {
	s, err := read(dir)
	if err != nil {
		return nil, err
	}
	if err := s.readSecrets(f.Application); err != nil {
		return nil, err
	}
	if err := s.apply(f); err != nil {
		return nil, err
	}
	if len(s.Programs) == 0 {
		return nil, fmt.Errorf("%s has no program that starts without arguments: add one, or give its command", dir.file)
	}
	s.selectJobs(slices.Concat(f.Selected, yaml.Names(f.Jobs)))
	s.described = withBuiltIn(s.described)
	s.secrets = s.secrets.Except(strings.Join(yaml.Names(s.described.Programs), " "))
	return s, s.reload()
}

// Peek returns the names of the jobs in system.yaml, and the paths of the system's Compose files.
func Peek(dir *Dir) (jobs, composeFiles []string, _ error) {
	s, err := read(dir)
	if err != nil {
		return nil, nil, err
	}
	for _, file := range s.described.Compose {
		composeFiles = append(composeFiles, s.described.Path(file))
	}
	return yaml.Names(s.described.Jobs), composeFiles, nil
}

// read returns a system that the files describe. It is empty if there are none.
func read(dir *Dir) (s *System, err error) {
	s = &System{Dir: dir, usedStubs: map[string]bool{}, clients: map[string]bool{}, variables: scenario.NewVariables()}
	if s.source, err = input.ReadConfig(dir.file); err == nil {
		err = s.validateSource()
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if s.files, err = readServiceFiles(dir.home); err != nil {
		return nil, err
	}
	s.described = s.declared()
	s.isMainUsed = len(s.described.Programs.Entries) > 0
	return s, nil
}

// validateSource returns the problems of system.yaml, and reads its variables. The file need not have programs yet: a
// user may write the invariants first, and give the commands as arguments.
func (s *System) validateSource() error {
	load := scenario.LoadDraft
	if !topLevelKey("programs").Match(s.source) {
		load, s.lacksName = scenario.ReadDraft, !topLevelKey("system").Match(s.source)
		s.source = append(s.source, "\nprograms: {}\n"...)
	}
	if s.lacksName {
		s.source = fmt.Appendf(s.source, "system: %q\n", defaultName())
	}
	system, err := load(s.Dir.home, s.source)
	if err == nil {
		s.variables = system.Variables()
	}
	return err
}

// topLevelKey matches a key of system.yaml in a file that has not been decoded.
func topLevelKey(key string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)(^|^\{.*)"?` + key + `"? *:`)
}

// defaultName returns the name of a new system, which is that of the working directory.
func defaultName() string {
	workDir, _ := os.Getwd() // System.apply reports the error
	return cmp.Or(nameFrom(filepath.Base(workDir), "-"), "app")
}

// declared returns a new copy of what system.yaml says.
func (s *System) declared() (d scenario.System) {
	if s.source == nil {
		d.Name = text(defaultName())
	} else if decoded, _ := scenario.ReadDraft(s.Dir.home, s.source); decoded != nil { // read has validated it
		d = *decoded
	}
	d.DropSuperseded(s.files.services)
	return d
}

// readSecrets determines the values that all output masks. application may be nil.
func (s *System) readSecrets(application *Application) error {
	public, _ := os.Getwd() // System.apply reports the error
	if err := s.variables.AddFolder("."); err != nil {
		return err
	}
	if application != nil {
		if err := s.variables.AddCompose(application.files.Files); err != nil {
			return err
		}
		public += " " + strings.Join(slices.Concat(application.files.Files, application.hosts()), " ")
	}
	// The words of system.yaml are committed, so they stay even if a variable, such as a branch name, has that value.
	s.secrets = s.variables.Secrets().Except(public + "\n" + string(s.source))
	return nil
}
