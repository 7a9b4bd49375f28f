package prepare

import (
	"context"
	"crypto/sha256"
	"debug/elf"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Stamp is a fingerprint of a project's files, images and environment, and of lostreply's binary. It can be serialized
// as JSON. The zero value matches no project.
type Stamp struct {
	files
	Checksum string // of all but the files
}

// files contains the data that projectChanged needs to detect a change to the project's files.
type files struct {
	Began    time.Time         // in real time
	Listings map[string]string // see listingsAbove
}

func (shared *Shared) filesNow(system *scenario.System) files {
	return files{realtime.Now(), shared.listingsAbove(system)}
}

// StampOf returns the current fingerprint of the system's project.
func (shared *Shared) StampOf(ctx context.Context, system *scenario.System) Stamp {
	hash := sha256.New()
	for _, name := range yaml.Names(system.Programs) {
		shared.writeContainer(ctx, hash, system, name)
	}
	writeEnvironment(hash)
	return Stamp{shared.filesNow(system), fmt.Sprintf("%x", hash.Sum(nil))}
}

// IsUnchanged reports whether the project still matches stamp. It stats every file, which takes about a second per
// 100,000.
func (shared *Shared) IsUnchanged(ctx context.Context, stamp Stamp, system *scenario.System) bool {
	return stamp.Checksum == shared.StampOf(ctx, system).Checksum && !shared.projectChanged(system, stamp.files)
}

// writeContainer writes a program's image and container settings to the writer, for hashing. It writes nothing for a
// program without a container.
func (shared *Shared) writeContainer(ctx context.Context, to io.Writer, system *scenario.System, program string) {
	if c, _ := shared.containerOf(ctx, system, program); c != nil { // running it reports an error
		fmt.Fprintln(to, c.root.Image, c.root.Mounts, c.user, c.command, c.env)
	}
}

// writeEnvironment writes lostreply's build ID and environment variables, for hashing.
func writeEnvironment(to io.Writer) {
	fmt.Fprintln(to, ownBuild())
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		name, _, _ := strings.Cut(variable, "=")
		isSetByShell := name == "_" || name == "OLDPWD" || name == "SHLVL"
		if !isSetByShell {
			fmt.Fprintln(to, variable)
		}
	}
}

// ownBuild returns the build ID of this binary. The modification time won't do: run.sh calls `go build` each time,
// which touches the file.
var ownBuild = sync.OnceValue(func() string {
	if binary, err := elf.Open("/proc/self/exe"); err == nil {
		defer binary.Close()
		if note := binary.Section(".note.go.buildid"); note != nil {
			if id, err := note.Data(); err == nil {
				return string(id)
			}
		}
	}
	return realtime.Now().String() // so nothing is taken from a cache
})

// SaveClassArchives stores the JVMs' class data archives below a directory, for [Shared.LoadClassArchives]. Both need
// sandboxes. They ignore errors, because a JVM without an archive only starts more slowly.
func (shared *Shared) SaveClassArchives(dir string) {
	_ = shared.sandboxes.ExportClassArchives(filepath.Join(dir, "classes"))
}

// LoadClassArchives makes saved archives available to all later runs. Call it only if the project is unchanged.
func (shared *Shared) LoadClassArchives(dir string) {
	_ = shared.sandboxes.ImportClassArchives(filepath.Join(dir, "classes"))
}
