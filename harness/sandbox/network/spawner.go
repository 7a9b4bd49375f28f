package network

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// spawnerVariable is the environment variable that makes SpawnerMain run the spawner.
const spawnerVariable = "LOSTREPLY_SPAWNER"

// controlFD is the descriptor on which the spawner receives new connections.
const controlFD = 3

// spawner is lostreply's client for the spawner process, which makes namespaces and starts programs in them. An
// ordinary user may do that only inside a user namespace, so a separate process is needed. That process keeps no state:
// a request brings the open files that it needs, and the response brings the new ones.
type spawner struct {
	command *exec.Cmd
	control *spawnerConn // passes new connections to the spawner

	mutex sync.Mutex
	idle  []*spawnerConn // each request in progress needs its own connection
}

// startSpawner starts this program again as the spawner, in a user namespace if necessary.
func startSpawner() (*spawner, error) {
	conn, childEnd, err := newSpawnerConnPair()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	command := exec.Command("/proc/self/exe")
	command.Args = []string{"lostreply-spawner"}
	command.Dir = "/"
	command.Env = []string{spawnerVariable + "=1"}
	command.ExtraFiles = []*os.File{childEnd}
	command.Stderr = os.Stderr
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that Ctrl-C in the terminal does not end it
	if !isAdministrator() {
		user, group := os.Getuid(), os.Getgid()
		command.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
		command.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: user, HostID: user, Size: 1}}
		command.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: group, HostID: group, Size: 1}}
		command.SysProcAttr.AmbientCaps = []uintptr{
			unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN, unix.CAP_NET_BIND_SERVICE, unix.CAP_SYS_CHROOT,
		}
	}
	s := &spawner{command: command, control: conn}
	if err := command.Start(); err != nil {
		s.control.close()
		return nil, err
	}
	return s, nil
}

// isSpawner reports whether a process is the spawner. The spawner's threads enter private networks, so it can look like
// a process of a worker.
func (s *spawner) isSpawner(pid int) bool { return s.command.Process.Pid == pid }

// close closes all connections, and waits until the spawner has ended.
func (s *spawner) close() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, conn := range s.idle {
		conn.close()
	}
	s.idle = nil
	s.control.close()
	return s.command.Wait()
}

// call sends a request, and waits for its response. Several requests can run at once.
func (s *spawner) call(request spawnerRequest, attached ...*os.File) (spawnerResponse, []*os.File, error) {
	var response spawnerResponse
	var files []*os.File
	conn, err := s.acquireConn()
	if err != nil {
		return spawnerResponse{}, nil, err
	}
	if err = conn.send(request, attached); err == nil {
		files, err = conn.receive(&response)
	}
	switch {
	case err != nil:
		conn.close()
		return spawnerResponse{}, nil, fmt.Errorf("the spawner process does not reply: %w", err)
	case response.Errno != 0:
		err = &os.SyscallError{Syscall: response.Error, Err: response.Errno}
	case response.Error != "":
		err = errors.New(response.Error)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.idle = append(s.idle, conn)
	return response, files, err
}

// acquireConn takes an idle connection, or makes a new one.
func (s *spawner) acquireConn() (*spawnerConn, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		idle := s.idle[last]
		s.idle = s.idle[:last]
		return idle, nil
	}
	conn, childEnd, err := newSpawnerConnPair()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	return conn, s.control.send(spawnerRequest{}, []*os.File{childEnd})
}
