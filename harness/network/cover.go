package network

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// makeMountNamespace moves the thread to a new mount namespace with these covers, and returns the namespace.
func makeMountNamespace(covers []Cover) ([]*os.File, error) {
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		return nil, os.NewSyscallError("unshare", err)
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return nil, os.NewSyscallError("mount", err)
	}
	for _, cover := range covers {
		err := cover.mount()
		// A missing or unreadable file needs no cover.
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, unix.EACCES) {
			return nil, fmt.Errorf("cover %s: %w", cover.Target, err)
		}
	}
	mounts, err := os.Open("/proc/thread-self/ns/mnt")
	return []*os.File{mounts}, err
}

func (c Cover) mount() error {
	if c.With != "" {
		return os.NewSyscallError("mount", unix.Mount(c.With, c.Target, "", unix.MS_BIND, ""))
	}
	info, err := os.Stat(c.Target)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return os.NewSyscallError("mount", unix.Mount("tmpfs", c.Target, "tmpfs", 0, "mode=755"))
	default: // it is not a socket, so connections to it are refused
		return os.NewSyscallError("mount", unix.Mount(os.DevNull, c.Target, "", unix.MS_BIND, ""))
	}
}
