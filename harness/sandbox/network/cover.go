package network

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// Cover hides a file or folder from programs, or replaces it. It is a mount in the programs' own mount namespace.
type Cover struct {
	Target string // the path that programs use
	With   string // the file that they find there; "" only hides the target
}

// Covers returns the covers that keep programs inside their private network. They hide the machine's host names, its
// name server, and every listening unix socket. Covers writes the replacement files into folder.
func Covers(folder string) ([]Cover, error) {
	local := "127.0.0.1 localhost"
	if name, err := os.Hostname(); err == nil {
		local += " " + name
	}
	// /etc/hosts leaves out ::1 for localhost. Node.js would try ::1 first, and miss a server that listens only on
	// IPv4.
	files := map[string]string{"/etc/hosts": local + "\n", "/etc/resolv.conf": "nameserver 127.0.0.1\n"}
	covers := []Cover{{Target: "/run/postgresql"}} // even if the machine's PostgreSQL starts later
	for target, content := range files {
		file := filepath.Join(folder, filepath.Base(target))
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			return nil, err
		}
		covers = append(covers, Cover{Target: target, With: file})
	}
	sockets, err := os.ReadFile("/proc/net/unix")
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(sockets)) {
		// Num RefCount Protocol Flags Type St Inode Path: proc_net(5)
		const flags, path = 3, 7
		const accepts = "00010000" // the kernel's __SO_ACCEPTCON
		fields := strings.Fields(line)
		if len(fields) > path && fields[flags] == accepts && filepath.IsAbs(fields[path]) {
			covers = append(covers, Cover{Target: fields[path]})
		}
	}
	return covers, nil
}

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
	default: // /dev/null is not a socket, so connections to the target are refused
		return os.NewSyscallError("mount", unix.Mount(os.DevNull, c.Target, "", unix.MS_BIND, ""))
	}
}
