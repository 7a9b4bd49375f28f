package cache

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// FileFor returns the path of the JSON file that some keys have in a section of a cache.
func FileFor(folder, section string, keys ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", keys))
	return filepath.Join(folder, section, fmt.Sprintf("%x.json", sum[:12]))
}

// ReadJSON reports whether it could read a file.
func ReadJSON(path string, into any) bool {
	data, err := os.ReadFile(path)
	return err == nil && json.Unmarshal(data, into) == nil
}

// WriteJSON replaces a file atomically. If that fails, it removes the old one, which is out of date. It reports no error,
// since whoever reads the cache must cope with a missing file anyway.
func WriteJSON(path string, value any) {
	if err := writeJSON(path, value); err != nil {
		_ = os.Remove(path)
	}
}

func writeJSON(path string, value any) error {
	data, err := json.Marshal(value)
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700)); err != nil {
		return err
	}
	file, err := os.CreateTemp(filepath.Dir(path), "partial")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	if _, err = file.Write(data); errors.Join(err, file.Close()) != nil {
		return errors.New("the file is incomplete")
	}
	return os.Rename(file.Name(), path)
}
