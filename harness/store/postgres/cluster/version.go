package cluster

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// defaultMajor is the major version of PostgreSQL for a system that names none.
const defaultMajor = 16

// releases are the versions to download, by major version.
var releases = map[int]string{14: "14.23", 15: "15.18", 16: "16.14", 17: "17.10", 18: "18.4"}

// oldestMajor is the oldest major version that can be used: the movable clock needs SQL functions with a parsed
// body.
const oldestMajor = 14

// release is the exact version to download, such as 16.14.
func (o Options) release() string { return releases[o.major()] }

func (o Options) major() int { return cmp.Or(o.Major, defaultMajor) }

var versionLine = regexp.MustCompile(`^postgres \(PostgreSQL\) ((\d+)[^ \n]*)`)

// probe checks that a folder has PostgreSQL's programs, and that postgres runs and is new enough. It must run
// postgres itself: on some machines, initdb runs and postgres does not.
func probe(ctx context.Context, dir string) (Binaries, error) {
	for _, program := range []string{"postgres", "initdb"} {
		if _, err := os.Stat(filepath.Join(dir, program)); err != nil {
			return Binaries{}, err
		}
	}
	path := filepath.Join(dir, "postgres")
	out, err := exec.CommandContext(ctx, path, "--version").CombinedOutput()
	if err != nil {
		return Binaries{}, fmt.Errorf("%s --version: %w: %s", path, err, strings.TrimSpace(string(out)))
	}
	match := versionLine.FindStringSubmatch(string(out))
	if match == nil {
		return Binaries{}, fmt.Errorf("%s --version printed %q", path, out)
	}
	major, err := strconv.Atoi(match[2])
	if err != nil || major < oldestMajor {
		return Binaries{}, fmt.Errorf("%s is PostgreSQL %s; %d is the oldest that can be used",
			path, match[1], oldestMajor)
	}
	return Binaries{dir: dir, version: match[1], major: major}, nil
}
