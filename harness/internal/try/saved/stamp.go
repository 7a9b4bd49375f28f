package saved

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"

	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/project"
)

// Stamp is a fingerprint of a session's inputs. Its runs can be reused as long as it is unchanged.
type Stamp struct {
	Project prepare.Stamp
	// Commands is a checksum of the commands and the date.
	Commands string
	System   project.Sum `json:"SystemSum"`
	// ServiceFiles is the result of project.System.ServiceFilesChecksum.
	ServiceFiles string `json:",omitempty"`
	// SkipsStripe is true if --only or --skip kept the jobs that Stripe initiates from being calibrated.
	SkipsStripe bool `json:",omitempty"`
}

// CommandsOf returns a checksum of the session's commands, jobs and date, which decides whether saved runs can be
// reused. It includes the date because the oracle would see differences between runs from different days.
func CommandsOf(system *project.System, today time.Time) string {
	commands, day := strings.Join(system.Commands(), "\n"), today.UTC().Format(time.DateOnly)
	return project.Checksum(fmt.Sprint(commands, versionsOfFiles(commands), system.JobNames(), day))
}

var pathInCommand = regexp.MustCompile(`[\pL\d_./+-]+`)

// versionsOfFiles returns the change time of each file and executable that the commands name. Stamp.Project misses
// executables that are found through PATH, and files in the output directory.
func versionsOfFiles(commands string) (versions []int64) {
	for _, word := range pathInCommand.FindAllString(commands, -1) {
		executable, _ := exec.LookPath(word) // empty for most words
		for _, path := range []string{word, executable} {
			if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
				versions = append(versions, info.Sys().(*syscall.Stat_t).Ctim.Nano())
			}
		}
	}
	return versions
}

// Stamp returns the fingerprint of the session's inputs. Its Commands is empty if its runs must not be reused.
func (l *Session) Stamp() Stamp { return l.jobs[0].Index.Stamp }
