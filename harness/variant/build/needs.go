package build

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
)

// Unmet is the error if this machine lacks something that a program needs. The scenario is then skipped.
type Unmet struct {
	// Reason says what is missing, and what to do.
	Reason string
}

// Error is the reason.
func (u Unmet) Error() string { return u.Reason }

// systemPython is the interpreter that sees the distribution's python3-* packages. PATH may name another one first.
const systemPython = "/usr/bin/python3"

// NeedCommands returns Unmet if PATH lacks some of the commands.
func NeedCommands(commands []string) error {
	var missing []string
	for _, command := range commands {
		if _, err := exec.LookPath(command); err != nil && !slices.Contains(missing, command) {
			missing = append(missing, command)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return Unmet{Reason: fmt.Sprintf("not found: %s", strings.Join(missing, ", "))}
}

// FindPython returns the path of a Python that can import all modules in the given environment. It tries the
// python3 in PATH, and then the system's own. It returns Unmet if neither can.
func FindPython(ctx context.Context, environment, modules []string) (string, error) {
	var tried []string
	for _, candidate := range []string{"python3", systemPython} {
		path, err := exec.LookPath(candidate)
		if err != nil {
			tried = append(tried, candidate+" does not exist")
			continue
		}
		problem, err := importProblem(ctx, environment, path, modules)
		if err != nil {
			return "", err
		}
		if problem == "" {
			return path, nil
		}
		tried = append(tried, fmt.Sprintf("%s %s", path, problem))
	}
	reason := "no Python"
	if len(modules) > 0 {
		reason += " with " + strings.Join(modules, ", ")
	}
	return "", Unmet{Reason: reason + ": " + strings.Join(slices.Compact(tried), "; ")}
}

// importProblem says why an interpreter can't import the modules. It is empty if it can.
func importProblem(ctx context.Context, environment []string, python string, modules []string) (string, error) {
	script := "pass"
	for _, module := range modules {
		script += "\nimport " + module
	}
	command := exec.CommandContext(ctx, python, "-c", script)
	command.Env = environment
	output, err := command.CombinedOutput()
	var exit *exec.ExitError
	switch {
	case err == nil:
		return "", nil
	case ctx.Err() != nil:
		return "", fmt.Errorf("ask %s for its modules: %w", python, context.Cause(ctx))
	case !errors.As(err, &exit):
		return fmt.Sprintf("can't be run (%v)", err), nil
	}
	lines := strings.Split(strings.TrimSpace(string(output)), "\n")
	return fmt.Sprintf("says %q", lines[len(lines)-1]), nil
}
