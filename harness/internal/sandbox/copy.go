package sandbox

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
)

// The largest directory that each sandbox copies, if the kernel refuses to overlay it.
const (
	maxCopiedEntries = 10_000
	maxCopiedBytes   = 64 << 20
)

// typesWithoutSockets lists the file systems that can't be overlaid, but can't have a socket or a FIFO either.
var typesWithoutSockets = []string{"vfat", "exfat"}

var errTooLarge = fmt.Errorf("it has more than %d entries or %d MB", maxCopiedEntries, maxCopiedBytes>>20)

// mountCopy shows a host directory that the kernel has refused to overlay, such as an overlay of an overlay. A
// read-only bind mount would not do, since connect(2) works through it. A directory that is too large stays empty.
func (b *viewBuilder) mountCopy(folder, target string, refusal error) error {
	if mounted := b.mounts[folder]; mounted != nil && slices.Contains(typesWithoutSockets, mounted.FSType) {
		return ignoreMissing(mountReadOnly(folder, target))
	}
	paths, infos, err := b.entriesToCopy(folder)
	if err != nil {
		b.Warnings = append(b.Warnings, fmt.Sprintf("programs see %s as empty: it can't get a layer (%v), and %v. "+
			"If they need it, move it to another file system, such as a volume", folder, refusal, err))
		return nil
	}
	if err := mirrorFolders("/", folder, b.copies); err != nil {
		return err
	}
	for i, path := range paths {
		if err := ignoreMissing(mirror(path, b.copies+path, infos[i])); err != nil {
			return err
		}
	}
	return b.mountOverlay(folder, target, b.copies+folder)
}

// entriesToCopy returns what this user can see below a directory, parents first. It does not enter other mounts.
func (b *viewBuilder) entriesToCopy(folder string) (paths []string, infos []fs.FileInfo, _ error) {
	var size int64
	err := filepath.Walk(folder, func(path string, info fs.FileInfo, err error) error {
		if err != nil || path == folder {
			return nil //nolint:nilerr // programs could not read it either
		}
		paths, infos, size = append(paths, path), append(infos, info), size+info.Size()
		switch {
		case len(paths) > maxCopiedEntries || size > maxCopiedBytes:
			return errTooLarge
		case info.IsDir() && b.mounts[path] != nil:
			return filepath.SkipDir
		}
		return nil
	})
	return paths, infos, err
}
