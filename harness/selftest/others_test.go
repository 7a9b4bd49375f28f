package selftest

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"
)

// Another user of the machine must not be able to use a run's ports or sockets.
func TestOtherUsersHaveNoAccess(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"private", "shared"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			ports, sockets := listenersOf(t, startWaitingWith(t, []string{"LOSTREPLY_NETWORK=" + mode}).Process.Pid)
			if len(sockets) == 0 {
				t.Error("it has no unix socket: not even its PostgreSQL's was looked at")
			}
			for _, socket := range sockets {
				if lets(t, socket) {
					t.Errorf("anybody can connect to %s", socket)
				}
			}
			if mode == "private" && len(ports) > 0 {
				t.Errorf("anybody can connect to its ports %v", ports)
			}
			if mode == "shared" && len(ports) == 0 {
				t.Error("no port was found, and a worker's database has one")
			}
			for _, port := range ports {
				expectPassword(t, port)
			}
		})
	}
}

// expectPassword checks that a port refuses a guessed password.
func expectPassword(t *testing.T, port int) {
	t.Helper()
	url := fmt.Sprintf("postgres://postgres:guessed@127.0.0.1:%d/postgres?sslmode=disable", port)
	conn, err := pgx.Connect(t.Context(), url)
	if err == nil {
		_ = conn.Close(t.Context())
	}
	if err == nil || !strings.Contains(err.Error(), "wrong password") {
		t.Errorf("port %d does not ask anybody for the worker's password: %v", port, err)
	}
}

// listenersOf returns the TCP ports and unix sockets on which a process and its descendants listen, outside private
// networks.
func listenersOf(t *testing.T, process int) (ports []int, sockets []string) {
	t.Helper()
	held := map[string]bool{}
	for _, pid := range append(descendants(t, process), process) {
		descriptors, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, each := range descriptors {
			target, _ := os.Readlink(each)
			held[strings.TrimSuffix(strings.TrimPrefix(target, "socket:["), "]")] = true
		}
	}
	read := func(table string, inode int, each func(fields []string)) {
		text := readFile(t, "/proc/net/"+table)
		for _, pid := range descendants(t, process) {
			if table == "unix" { // a path leads to a socket in any network, such as that of a server's sandbox
				own, _ := os.ReadFile(fmt.Sprintf("/proc/%d/net/unix", pid))
				text += string(own)
			}
		}
		for line := range strings.Lines(text) {
			if fields := strings.Fields(line); len(fields) > inode && held[fields[inode]] {
				each(fields)
			}
		}
	}
	for _, table := range []string{"tcp", "tcp6"} { // see proc_net(5) for the formats
		read(table, 9, func(fields []string) {
			if listens := fields[3] == "0A"; listens {
				port, _ := strconv.ParseUint(fields[1][strings.LastIndexByte(fields[1], ':')+1:], 16, 16)
				ports = append(ports, int(port))
			}
		})
	}
	read("unix", 6, func(fields []string) {
		if listens := fields[3] == "00010000"; listens && len(fields) > 7 {
			sockets = append(sockets, fields[7])
		}
	})
	return ports, sockets
}

// lets reports whether another user can reach a unix socket. Root tries it as user nobody. Ordinary users can't, so
// they check the permissions of the parent directories.
func lets(t *testing.T, socket string) bool {
	t.Helper()
	if os.Getuid() != 0 {
		for folder := filepath.Dir(socket); ; folder = filepath.Dir(folder) {
			info, err := os.Stat(folder)
			if err != nil {
				t.Fatal(err)
			}
			if enter := info.Mode() & 1; enter == 0 || folder == "/" {
				return enter != 0
			}
		}
	}
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread that becomes user nobody dies with this goroutine
		const nobody = 65534
		for _, change := range []uintptr{unix.SYS_SETGROUPS, unix.SYS_SETRESGID, unix.SYS_SETRESUID} {
			arguments := [3]uintptr{nobody, nobody, nobody}
			if change == unix.SYS_SETGROUPS {
				arguments = [3]uintptr{} // none
			}
			if _, _, failed := unix.RawSyscall(change, arguments[0], arguments[1], arguments[2]); failed != 0 {
				panic(failed)
			}
		}
		conn, err := net.Dial("unix", socket)
		if err == nil {
			_ = conn.Close()
		}
		result <- err
	}()
	return <-result == nil
}
