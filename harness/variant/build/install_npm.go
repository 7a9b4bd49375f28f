package build

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/clock"
)

// installTimeout is how long one call of npm may take.
const installTimeout = 5 * time.Minute

// unreachable matches the error codes of npm if it can't reach its registry.
var unreachable = regexp.MustCompile(
	`\b(EAI_AGAIN|ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|ENOTCACHED|ENOTFOUND|ETIMEDOUT)\b`)

// npmInstall installs the packages that the folder's package.json names. It calls the user's own npm, which
// knows the user's registry. Scripts of packages do not run.
func npmInstall(ctx context.Context, folder string, packages map[string]string) error {
	npm, err := exec.LookPath("npm")
	if err != nil {
		return Unmet{Reason: fmt.Sprintf("no npm in PATH to install %s: install Node.js with npm",
			packageList(packages))}
	}
	ctx, cancel := clock.WithDeadline(ctx, installTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, npm, "install", "--no-audit", "--no-fund", "--ignore-scripts", "--loglevel=error")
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
