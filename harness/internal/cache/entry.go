package cache

import (
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ManifestFile is the name of the file in which an entry lists its contents. It reveals that a cleaner of temporary
// files, a crash or an interrupted download of CI's cache has damaged the entry.
const ManifestFile = ".lostreply-manifest"

// item is a file, directory or link in a manifest.
type item struct {
	Path     []byte      // JSON has no strings that are not UTF-8
	Mode     fs.FileMode // the type, and whether the owner may execute it
	Size     int64       `json:",omitzero"`
	Modified int64       `json:",omitzero"` // in seconds, which is all that most archives keep
	Checksum uint32      `json:",omitzero"`
}

func describe(entry, path string) (item, error) {
	info, err := os.Lstat(filepath.Join(entry, path))
	if err != nil {
		return item{}, err
	}
	if !info.Mode().IsRegular() {
		return item{Path: []byte(path), Mode: info.Mode().Type()}, nil
	}
	return item{Path: []byte(path), Mode: info.Mode() & 0o100, Size: info.Size(), Modified: info.ModTime().Unix()}, nil
}

// checksum returns 0 for a file that can't be read, such as /etc/shadow in some images.
func checksum(path string) uint32 {
	file, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer file.Close()
	sum := crc32.NewIEEE()
	if _, err := io.Copy(sum, file); err != nil {
		return 0
	}
	return sum.Sum32()
}

// Publish makes a finished directory the entry, which replaces a damaged one. If another process was faster, its entry
// stays, and so does the directory.
func Publish(finished, entry string) error {
	var manifest []item
	err := fs.WalkDir(os.DirFS(finished), ".", func(path string, _ fs.DirEntry, _ error) error {
		each, err := describe(finished, path) // an unreadable directory is listed without its contents
		if err == nil && each.Mode.IsRegular() {
			each.Checksum = checksum(filepath.Join(finished, path))
		}
		manifest = append(manifest, each)
		return err
	})
	if err == nil {
		err = writeJSON(filepath.Join(finished, ManifestFile), manifest)
	}
	if err != nil {
		return err
	}
	if os.Rename(finished, entry) == nil || IsIntact(entry) {
		return nil
	}
	if err := os.RemoveAll(entry); err != nil {
		return err
	}
	if err := os.Rename(finished, entry); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// IsIntact reports whether an entry has all that was published, and marks it as used. It reads only the files whose
// modification time has changed, as after a copy of the cache.
func IsIntact(entry string) bool {
	var manifest []item
	if !ReadJSON(filepath.Join(entry, ManifestFile), &manifest) || len(manifest) == 0 {
		return false
	}
	for _, want := range manifest {
		got, err := describe(entry, string(want.Path))
		if err != nil || got.Mode != want.Mode || got.Size != want.Size {
			return false
		}
		if got.Modified != want.Modified && checksum(filepath.Join(entry, string(want.Path))) != want.Checksum {
			return false
		}
	}
	return Touch(entry)
}
