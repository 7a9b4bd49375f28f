package network

import (
	"os"
	"path/filepath"
	"strings"
)

// Covers returns the files that must be hidden so that programs can't leave their private network: the machine's host
// names, its name server, and every listening unix socket. Some are replaced by files, which Covers writes into folder.
func Covers(folder string) ([]Cover, error) {
	local := "127.0.0.1 localhost"
	if name, err := os.Hostname(); err == nil {
		local += " " + name
	}
	// Without ::1: Node.js would try it first, although a program may listen only at 0.0.0.0.
	files := map[string]string{"/etc/hosts": local + "\n", "/etc/resolv.conf": "nameserver 127.0.0.1\n"}
	covers := []Cover{{Target: "/run/postgresql"}} // even if it is started later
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
