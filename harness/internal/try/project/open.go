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
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file builds a session's description from up to three sources. The flags override system.yaml, and system.yaml
// overrides the state file.

// Open returns the system of a new session. It fails if a file or a flag is invalid.
func Open(dir *Dir, f Flags) (*System, error) {
	s, err := read(dir)
	if err != nil {
		return nil, err
	}
	isRemembered := func(job string) bool { return !slices.Contains(yaml.Names(s.described.Jobs), job) }
	if slices.ContainsFunc(f.Selected, isRemembered) {
		s.described = s.ofSavedTests()
	}
	if err := s.readSecrets(f.Application); err != nil {
		return nil, err
	}
	if err := s.apply(f); err != nil {
		return nil, err
	}
	isUnselected := func(job string) bool {
		return !slices.Contains(f.Selected, job) && !slices.Contains(yaml.Names(f.Jobs), job)
	}
	return s, s.begin(slices.DeleteFunc(yaml.Names(s.described.Jobs), isUnselected))
}

// OpenForTest returns the system for running a saved test. It does not depend on the working directory.
func OpenForTest(test *scenario.Scenario) (*System, error) {
	s, err := read(&Dir{path: test.System.Folder, home: test.System.Folder, file: test.System.File})
	if err != nil {
		return nil, err
	}
	s.described = s.ofSavedTests()
	if InfersJob(test) {
		s.described.Jobs = yaml.Map[scenario.Job]{}
	}
	s.described.Try.ExactlyOnce = s.described.Try.ExactlyOnce || test.Finding.ExactlyOnce
	s.secrets = test.Secrets().Except(s.committedText())
	return s, s.begin(nil)
}

// InfersJob reports whether a saved test infers its job, as `try` did.
func InfersJob(test *scenario.Scenario) bool {
	return test.Finding.Inferred && !slices.Contains(yaml.Names(test.System.Jobs), plan.Unnamed)
}

// Reopen returns the system with which an earlier session ended, given its [System.Description] and its selected jobs.
// The user's answers, accepted bugs and invariants are the current ones. An empty description stands for system.yaml.
func Reopen(dir *Dir, description string, selected []string) (*System, error) {
	s, err := read(dir)
	if err == nil && description != "" {
		err = s.adopt(description)
	}
	if err == nil {
		err = s.readSecrets(nil)
	}
	if err == nil {
		err = s.begin(selected)
	}
	if err != nil {
		return nil, err
	}
	s.isFixed = true
	return s, nil
}

// Peek returns the names of the jobs in system.yaml and in the state file, and the paths of the system's Compose files.
func Peek(dir *Dir) (jobs, composeFiles []string, _ error) {
	s, err := read(dir)
	if err != nil {
		return nil, nil, err
	}
	for _, file := range s.described.Compose {
		composeFiles = append(composeFiles, s.described.Path(file))
	}
	return yaml.Names(s.ofSavedTests().Jobs), composeFiles, nil
}

// read returns a system that the files describe. It is empty if there are none.
func read(dir *Dir) (s *System, err error) {
	s = &System{Dir: dir, usedStubs: map[string]bool{}, clients: map[string]bool{}, variables: scenario.NewVariables()}
	if s.source, err = input.ReadFile(dir.file); err == nil {
		err = s.validateSource()
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if s.files, err = readServiceFiles(dir.home); err != nil {
		return nil, err
	}
	if s.state, err = scenario.ReadState(dir.home, s.variables); err != nil {
		return nil, err
	}
	s.described = s.declared()
	s.isMainUsed = len(s.described.Programs.Entries) > 0
	return s, nil
}

// validateSource returns the problems of system.yaml, and reads its variables. The file need not have programs yet: a
// user may write the roles or invariants first, and give the commands as arguments.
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
	return cmp.Or(plan.NameFrom(filepath.Base(workDir), "-"), "app")
}

// declared returns a new copy of what system.yaml says, with the roles and accepted bugs of the state file.
func (s *System) declared() (d scenario.System) {
	if s.source == nil {
		d.Name = text(defaultName())
	} else if decoded, _ := scenario.ReadDraft(s.Dir.home, s.source); decoded != nil { // read has validated it
		d = *decoded
	}
	d.DropSuperseded(s.files.services)
	d.Roles, d.Accept = withMissing(d.Roles, s.state.Roles), withMissing(d.Accept, s.state.Accept)
	return d
}

// ofSavedTests returns a new copy of the description with which saved tests begin.
func (s *System) ofSavedTests() scenario.System {
	d := s.declared()
	addMissing(&d, s.state)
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
	s.secrets = s.variables.Secrets().Except(public + "\n" + s.committedText())
	return nil
}

// committedText returns the content of lostreply's files in the repository. Its words must not be masked, even if an
// environment variable, such as a branch name, has the same value.
func (s *System) committedText() string {
	state, _ := input.ReadFile(s.Dir.StateFile()) // either may be missing
	points, _ := input.ReadFile(s.Dir.PointsFile())
	return string(s.source) + "\n" + string(state) + "\n" + string(points)
}

// begin loads the description, and derives the session's subject from it. All built-in fakes are enabled, since it is
// not yet known which the programs call.
func (s *System) begin(selected []string) error {
	s.described = withBuiltIn(s.described)
	s.secrets = s.secrets.Except(strings.Join(yaml.Names(s.described.Programs), " "))
	s.Subject, s.sum = subjectOf(&s.described, selected), s.sumOf(s.described)
	if len(s.Workers) == 0 {
		return fmt.Errorf("%s has no program that `try` could start: add one, or name it under `programs` in `try`",
			s.Dir.file)
	}
	return s.change(func() error { return nil })
}

// Description returns the system as the session knows it so far, in the format of system.yaml.
func (s *System) Description() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return scenario.Print(s.described, s.secrets)
}

// Resume adopts the stores and services that an earlier session with the same [System.Checksum] has discovered.
// description is the result of its [System.Description], and used lists the --answer keys that matched in it.
func (s *System) Resume(description string, used []string) error {
	return s.change(func() error {
		for _, key := range used {
			s.usedStubs[key] = true
		}
		return s.adopt(description)
	})
}

// adopt replaces the description, except for the keys that only the user changes.
func (s *System) adopt(description string) error {
	earlier, err := scenario.ReadDraft(s.Dir.home, []byte(description))
	if err != nil {
		return err
	}
	copyOracleKeys(earlier, &s.described)
	s.described, s.isMainUsed = withBuiltIn(*earlier), true
	return nil
}

// copyOracleKeys copies the keys that say how runs are judged. Their entries keep their positions in the user's files,
// which error messages name.
func copyOracleKeys(to, from *scenario.System) {
	to.Roles, to.Accept, to.Invariants, to.Facts = from.Roles, from.Accept, from.Invariants, from.Facts
}

// Sum identifies the description with which a session begins: its roles, and everything else except `accept`.
type Sum struct{ Roles, Rest string }

// Checksum identifies the description with which the session began. After [System.CreateFile], it identifies the new
// file, with which the next session begins.
func (s *System) Checksum() Sum { return s.sum }

func (s *System) sumOf(d scenario.System) Sum {
	roles := yaml.Print(yaml.Encode(d.Roles))
	d = s.withoutUsedStubs(withBuiltIn(d))
	d.Roles, d.Accept = yaml.Map[yaml.Text]{}, yaml.Map[scenario.Acceptance]{}
	return Sum{Roles: Checksum(roles), Rest: Checksum(yaml.Print(yaml.Encode(d)))}
}

// Commands returns the command lines of all programs and jobs.
func (s *System) Commands() (lines []string) {
	for _, each := range s.Loaded().Programs.Entries {
		lines = append(lines, strings.Join(scenario.Names(each.Value.Command).Values(), " "))
	}
	return lines
}
