// Package input reads the user's files. It refuses FIFOs and devices, because reading one may never end.
package input

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// ErrIrregular is the error for a FIFO, a device or a socket.
var ErrIrregular = errors.New("not a regular file")

// Check returns ErrIrregular, with the file's name, if a path leads to a FIFO, a device or a socket. Call it before a
// library reads or writes the path. Other trouble, such as a missing file, is left to the library.
func Check(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return fmt.Errorf("%s is %w", path, ErrIrregular)
	}
	return nil
}

// ReadFile is os.ReadFile after Check.
func ReadFile(path string) ([]byte, error) {
	if err := Check(path); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// MaxConfigBytes is the size limit of a YAML or .env file. Its parsed form takes about 50 times as much memory.
const MaxConfigBytes = 4 << 20

// ErrTooLarge is the error for a file of more than MaxConfigBytes.
var ErrTooLarge = fmt.Errorf("larger than lostreply's limit of %d MiB", MaxConfigBytes>>20)

// CheckConfig is Check for a YAML or .env file. It also returns ErrTooLarge, with the file's name.
func CheckConfig(path string) error {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() > MaxConfigBytes {
		return fmt.Errorf("%s is %w", path, ErrTooLarge)
	}
	return Check(path)
}

// ReadConfig is os.ReadFile after CheckConfig.
func ReadConfig(path string) ([]byte, error) {
	if err := CheckConfig(path); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// CheckLink returns ErrIrregular if a path is a symbolic link whose target does not exist. Writing to it would create a
// file wherever the link points.
func CheckLink(path string) error {
	target, err := os.Readlink(path)
	if _, statErr := os.Stat(path); err == nil && errors.Is(statErr, fs.ErrNotExist) {
		return fmt.Errorf("%s is %w, but a link to %s, which does not exist: remove the link", path, ErrIrregular, target)
	}
	return nil
}
