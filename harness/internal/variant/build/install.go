package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/cache"
	"lostreply/harness/realtime"
)

// Installer installs npm packages. Any number of Installers may share a CacheDir, even in several processes: nothing
// changes in a directory that Install has returned.
type Installer struct {
	// CacheDir is the directory for the packages. Installer makes it if it is missing.
	CacheDir string
	// Log gets a line for each installation. It may be nil.
	Log func(line string)
}

// Install returns a directory whose node_modules holds the packages. They are given by name and exact version; npm
// chooses the versions of their own dependencies. Install returns Unmet if there is no npm, or if npm can't reach its
// registry.
func (i *Installer) Install(ctx context.Context, packages map[string]string) (string, error) {
	cacheDir, err := filepath.Abs(i.CacheDir)
	if err != nil {
		return "", fmt.Errorf("locate the cache %s: %w", i.CacheDir, err)
	}
	key := installKey(packages)
	folder := filepath.Join(cacheDir, "npm", key)
	if cache.IsIntact(folder) {
		return folder, nil
	}
	for _, name := range []string{"npm", "locks", "scratch"} {
		if err := os.MkdirAll(filepath.Join(cacheDir, name), 0o755); err != nil {
			return "", fmt.Errorf("create the package cache: %w", err)
		}
	}
	unlock, err := cache.Lock(ctx, filepath.Join(cacheDir, "locks", key))
	if err != nil {
		return "", err
	}
	defer unlock()
	if cache.IsIntact(folder) { // another process may have installed them
		return folder, nil
	}
	return folder, i.installInto(ctx, filepath.Join(cacheDir, "scratch"), folder, packages)
}

// installInto installs the packages into a temporary directory, and then renames it.
func (i *Installer) installInto(ctx context.Context, scratch, folder string, packages map[string]string) (err error) {
	started := realtime.Now()
	tempDir, err := os.MkdirTemp(scratch, "npm-")
	if err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tempDir)) }()
	manifest, err := json.MarshalIndent(map[string]any{
		"name": "installed", "private": true, "dependencies": packages,
	}, "", "  ")
	if err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if err := os.WriteFile(filepath.Join(tempDir, "package.json"), manifest, 0o644); err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if err := npmInstall(ctx, tempDir, packages); err != nil {
		return err
	}
	if err := errors.Join(os.Chmod(tempDir, 0o755), cache.RecordSize(tempDir)); err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if err := cache.Publish(tempDir, folder); err != nil {
		return fmt.Errorf("install packages: %w", err)
	}
	if i.Log != nil {
		i.Log(fmt.Sprintf("installed %s in %s", packageList(packages), realtime.Since(started).Round(time.Millisecond)))
	}
	return nil
}

// installKey is a hash of the packages' names and versions.
func installKey(packages map[string]string) string {
	parts := []string{"npm"}
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		parts = append(parts, name, packages[name])
	}
	return digest(parts...)
}

// installTimeout is how long one call of npm may take.
const installTimeout = 5 * time.Minute

// unreachable matches the error codes of npm if it can't reach its registry.
var unreachable = regexp.MustCompile(
	`\b(EAI_AGAIN|ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|ENOTCACHED|ENOTFOUND|ETIMEDOUT)\b`)

// npmInstall installs the packages that the directory's package.json names. It calls the user's own npm, which knows
// the user's registry. Scripts of packages do not run.
func npmInstall(ctx context.Context, folder string, packages map[string]string) error {
	npm, err := exec.LookPath("npm")
	if err != nil {
		return Unmet{Reason: fmt.Sprintf("no npm in PATH to install %s: install Node.js with npm",
			packageList(packages))}
	}
	ctx, cancel := realtime.WithDeadline(ctx, installTimeout)
	defer cancel()
	command := exec.CommandContext(
		ctx,
		npm,
		"install",
		"--no-audit",
		"--no-fund",
		"--ignore-scripts",
		"--loglevel=error",
	)
	command.Dir = folder
	var buffer bytes.Buffer
	command.Stdout, command.Stderr = &buffer, &buffer
	err = runTool(command)
	output := strings.TrimSpace(buffer.String())
	var exit *exec.ExitError
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("npm install %s: %w", packageList(packages), context.Cause(ctx))
	case errors.As(err, &exit) && unreachable.MatchString(output):
		return Unmet{Reason: fmt.Sprintf("npm can't reach its registry to install %s (%s): "+
			"it must reach the registry once; later runs use the cache",
			packageList(packages), unreachable.FindString(output))}
	case errors.As(err, &exit):
		return fmt.Errorf("npm install %s failed:\n%s", packageList(packages), indented(output))
	default:
		return fmt.Errorf("npm install %s: %w", packageList(packages), err)
	}
}

// packageList names packages in a message.
func packageList(packages map[string]string) string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(packages)) {
		list = append(list, name+"@"+packages[name])
	}
	return strings.Join(list, " ")
}

// Unmet is the error for a missing dependency of a program, such as npm. The scenario is then skipped.
type Unmet struct {
	// Reason says what is missing, and what to do.
	Reason string
}

// Error returns the reason.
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
