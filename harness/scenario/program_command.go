package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// assignment matches the way in which a shell sets a variable for one command.
var assignment = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*=`)

// validateCommand reports a missing folder, and a command that can't be started.
func (s *System) validateCommand(problems *problemList, name string, program *Program) {
	if folder := program.Folder; folder.Value != "" {
		if info, err := os.Stat(s.Path(folder.Value)); err != nil || !info.IsDir() {
			problems.addf(folder.At, "program %s: no folder %s (relative to %s)", name, folder.Value, s.Folder)
		}
	}
	if program.Build != nil && strings.HasPrefix(program.Build.Go.Value, "./") {
		root, err := ModuleRoot(s.Folder)
		if err == nil {
			_, err = os.Stat(filepath.Join(root, program.Build.Go.Value))
		}
		if err != nil {
			problems.addf(program.Build.Go.At, "program %s can't be built: %v", name, err)
		}
	}
	if len(program.Command) == 0 {
		problems.addf(program.At, "program %s: command is empty", name)
		return
	}
	first := program.Command[0]
	variable, value, _ := strings.Cut(first.Value, "=")
	words := strings.Fields(first.Value)
	switch {
	case len(words) == 0:
		problems.addf(first.At, "the command begins with an empty word: begin it with the program's name")
	case assignment.MatchString(first.Value):
		problems.addf(first.At, "the command begins with a variable, which only a shell would set: "+
			"take it out, and write env: {%s: %q}", variable, value)
	case len(words) != 1 && !s.commandMayExist(program):
		for _, word := range program.Command[1:] {
			words = append(words, word.Value)
		}
		problems.addf(first.At, "no program is called %q: the command is a list of words, such as [%s]",
			first.Value, strings.Join(words, ", "))
	}
}

// commandMayExist returns false only if the first word of the command is certainly not a program on this machine.
func (s *System) commandMayExist(program *Program) bool {
	word := program.Command[0].Value
	if _, ownPath := program.Env.Get("PATH"); ownPath || program.Build != nil || len(Placeholders(word)) > 0 {
		return true
	}
	if strings.Contains(word, "/") && !filepath.IsAbs(word) {
		word = absolute(filepath.Join(s.Path(program.Folder.Value), word))
	}
	_, err := exec.LookPath(word)
	return err == nil
}

// ModuleRoot returns the absolute path of the Go module that a folder belongs to.
func ModuleRoot(folder string) (string, error) {
	absolute, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	for at := absolute; ; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, "go.mod")); err == nil {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("no go.mod in %s or above", folder)
		}
	}
}
