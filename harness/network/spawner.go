package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// spawnerVariable is the environment variable that makes SpawnerMain run the spawner.
const spawnerVariable = "LOSTREPLY_SPAWNER"

// controlFD is the descriptor on which the spawner receives new connections.
const controlFD = 3

// spawner controls the spawner's process, which makes networks and mounts, and starts programs in them. An ordinary
// user may do that only in a user namespace, so lostreply can't do it itself. The spawner keeps no state: the files
// that a request needs are sent with it, and those that it makes are returned.
type spawner struct {
	command *exec.Cmd
	control *spawnerConn // passes new connections to the spawner

	mutex sync.Mutex
	idle  []*spawnerConn // each request in progress needs its own connection
}

// startSpawner starts this program again as the spawner, in a user namespace if necessary.
func startSpawner() (*spawner, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	childEnd := os.NewFile(uintptr(pair[1]), "lines")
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
	s := &spawner{command: command, control: newSpawnerConn(pair[0])}
	if err := command.Start(); err != nil {
		s.control.close()
		return nil, err
	}
	return s, nil
}

// isSpawner reports whether a process is the spawner. Its threads enter the networks of programs, so it seems to be in
// one.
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
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	childEnd := os.NewFile(uintptr(pair[1]), "line")
	defer childEnd.Close()
	return newSpawnerConn(pair[0]), s.control.send(spawnerRequest{}, []*os.File{childEnd})
}

// SpawnerMain must be called at the beginning of main and TestMain, as process.KeeperMain. If this process was started
// as the spawner, or by it, SpawnerMain does that work and never returns. Otherwise it does nothing.
func SpawnerMain() {
	if path, ok := os.LookupEnv(containedVariable); ok {
		runContained(path)
	}
	if os.Getenv(spawnerVariable) != "1" {
		return
	}
	// If the caller ignores these signals, as nohup does, workers would inherit that. They don't if they are caught here.
	signal.Notify(make(chan os.Signal, 1), unix.SIGHUP, unix.SIGINT, unix.SIGQUIT, unix.SIGTERM)
	for control := newSpawnerConn(controlFD); ; {
		var empty spawnerRequest
		files, err := control.receive(&empty)
		if err != nil {
			os.Exit(0) // lostreply has ended
		}
		for _, socket := range files {
			go serveRequests(socket)
		}
	}
}

// serveRequests handles the requests on one connection.
func serveRequests(socket *os.File) {
	conn := newSpawnerConn(int(socket.Fd()))
	defer socket.Close()
	for {
		var request spawnerRequest
		attached, err := conn.receive(&request)
		if err != nil {
			return
		}
		response, files := handleOnNewThread(request, attached)
		if conn.send(response, files) != nil {
			return
		}
		closeAll(attached)
		closeAll(files)
	}
}

// handleOnNewThread handles a request on a new thread. The thread ends afterwards: it can't leave the namespaces that
// it has entered.
func handleOnNewThread(request spawnerRequest, attached []*os.File) (response spawnerResponse, files []*os.File) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		// A thread can't enter a mount namespace while it shares its working directory with others: see setns(2).
		err := os.NewSyscallError("unshare", unix.Unshare(unix.CLONE_FS))
		if err == nil {
			response, files, err = execute(request, attached)
		}
		if err != nil {
			closeAll(files)
			files = nil
			errors.As(err, &response.Errno)
			response.Error = strings.TrimSuffix(err.Error(), ": "+response.Errno.Error())
		}
	}()
	<-done
	return response, files
}

func execute(request spawnerRequest, attached []*os.File) (response spawnerResponse, files []*os.File, err error) {
	switch request.Op {
	case opMounts:
		files, err = makeMountNamespace(request.Covers)
		return response, files, err
	case opNetwork:
		files, response.SingleUse, err = makeNetwork(request.Ports)
		return response, files, err
	}
	if err := enter(attached[0], unix.CLONE_NEWNET); err != nil {
		return response, nil, err
	}
	switch request.Op {
	case opPorts:
		err = setRedirectedPorts(request.Ports)
	case opRefused:
		response.Ports, err = refusedPorts()
	case opDial:
		files, err = dial(request.Dial)
	case opStart:
		response.PID, files, err = start(request.Start, attached[1], attached[2:])
	}
	return response, files, err
}

// enter moves the thread into a namespace.
func enter(namespace *os.File, kind int) error {
	return os.NewSyscallError("setns", unix.Setns(int(namespace.Fd()), kind))
}

// dial connects to a server in the thread's network. The address must be an IP address: Go would look up a name on
// another thread.
func dial(address string) ([]*os.File, error) {
	dialer := net.Dialer{Control: withOption(unix.SOL_SOCKET, unix.SO_MARK, bypassMark)}
	conn, err := dialer.DialContext(context.Background(), "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	file, err := conn.(*net.TCPConn).File()
	return []*os.File{file}, err
}

// start starts a program in the thread's network, as the leader of a new process group. CLONE_PARENT makes it a child
// of lostreply, and not of the spawner. It has no more rights than lostreply.
func start(p program, mounts *os.File, streams []*os.File) (pid int, files []*os.File, err error) {
	if err := enter(mounts, unix.CLONE_NEWNS); err != nil {
		return 0, nil, err
	}
	if p.Listens {
		if requests, err := interceptListen(); err == nil {
			files = []*os.File{requests}
		}
	}
	attributes := &syscall.ProcAttr{Dir: p.Dir, Env: p.Env,
		Sys: &syscall.SysProcAttr{Setpgid: true, Cloneflags: unix.CLONE_PARENT}}
	for _, stream := range streams {
		attributes.Files = append(attributes.Files, stream.Fd())
	}
	if p.Contained {
		pid, err = startContained(p.Path, p.Args, attributes)
	} else if err = dropCapabilities(); err == nil {
		pid, err = syscall.ForkExec(p.Path, p.Args, attributes)
	}
	return pid, files, os.NewSyscallError("start", err)
}

// dropCapabilities keeps programs that this thread starts from inheriting the spawner's privileges.
func dropCapabilities() error {
	return unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0)
}
