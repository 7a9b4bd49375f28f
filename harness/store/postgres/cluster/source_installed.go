package cluster

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// installedSource is the newest PostgreSQL that is installed on this machine. Its binaries are not copied.
func installedSource(options Options) source {
	wanted := strconv.Itoa(oldestMajor) + " or later"
	if options.Major != 0 {
		wanted = strconv.Itoa(options.Major)
	}
	return source{
		name: "a PostgreSQL installed on this machine",
		fix:  "install PostgreSQL's server package, " + wanted,
		find: func(ctx context.Context, _ string) (string, error) {
			return newestInstalled(ctx, options.Major, installedDirectories(ctx))
		},
	}
}

// installedDirectories returns the folders in which packages install PostgreSQL's programs.
func installedDirectories(ctx context.Context) []string {
	var dirs []string
	if out, err := exec.CommandContext(ctx, "pg_config", "--bindir").Output(); err == nil {
		dirs = append(dirs, strings.TrimSpace(string(out)))
	}
	for _, pattern := range []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin",
		"/usr/libexec/postgresql*", "/usr/local/pgsql/bin"} {
		found, _ := filepath.Glob(pattern) // the only error is a malformed pattern
		dirs = append(dirs, found...)
	}
	if server, err := exec.LookPath("postgres"); err == nil {
		if resolved, err := filepath.EvalSymlinks(server); err == nil {
			dirs = append(dirs, filepath.Dir(resolved))
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// newestInstalled is the folder with the newest PostgreSQL, among those with this major version (0: any).
func newestInstalled(ctx context.Context, major int, dirs []string) (string, error) {
	var usable []Binaries
	var errs []error
	for _, dir := range dirs {
		if binaries, err := probe(ctx, dir); err != nil {
			errs = append(errs, err)
		} else if major == 0 || binaries.major == major {
			usable = append(usable, binaries)
		}
	}
	if len(usable) > 0 {
		newest := slices.MaxFunc(usable, func(a, b Binaries) int { return cmp.Compare(a.major, b.major) })
		return newest.dir, nil
	}
	if len(errs) > 0 {
		return "", errors.Join(errs...)
	}
	return "", errors.New("not found by pg_config or in the usual directories")
}
