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

// spawnerGuard is the environment variable that makes SpawnerMain run the spawner.
const spawnerGuard = "LOSTREPLY_SPAWNER"

// spawnerLines is the descriptor on which the spawner receives new lines.
const spawnerLines = 3

// spawner controls the spawner's process, which makes networks and mounts, and starts programs in them. An ordinary
// user may do that only in a user namespace, so lostreply can't do it itself. The spawner keeps no state: the files
// that an order needs are sent with it, and those that it makes are returned.
type spawner struct {
	command *exec.Cmd
	lines   *line // for new lines

	mutex sync.Mutex
	idle  []*line // each order in progress needs a line of its own
}

// startSpawner starts this program again as the spawner, in a user namespace if necessary.
func startSpawner() (*spawner, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	theirs := os.NewFile(uintptr(pair[1]), "lines")
	defer theirs.Close()
	command := exec.Command("/proc/self/exe")
	command.Args = []string{"lostreply-spawner"}
	command.Dir = "/"
	command.Env = []string{spawnerGuard + "=1"}
	command.ExtraFiles = []*os.File{theirs}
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
	s := &spawner{command: command, lines: newLine(pair[0])}
	if err := command.Start(); err != nil {
		s.lines.close()
		return nil, err
	}
	return s, nil
}

// isSpawner reports whether a process is the spawner. Its threads enter the networks of programs, so it seems to be in
// one.
func (s *spawner) isSpawner(pid int) bool { return s.command.Process.Pid == pid }

// close closes all lines, and waits until the spawner has ended.
func (s *spawner) close() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, each := range s.idle {
		each.close()
	}
	s.idle = nil
	s.lines.close()
	return s.command.Wait()
}

// ask sends an order, and waits for its result. Several orders can run at once.
func (s *spawner) ask(o order, with ...*os.File) (result, []*os.File, error) {
	var given result
	var files []*os.File
	on, err := s.line()
	if err != nil {
		return result{}, nil, err
	}
	if err = on.send(o, with); err == nil {
		files, err = on.receive(&given)
	}
	switch {
	case err != nil:
		on.close()
		return result{}, nil, fmt.Errorf("the spawner process does not reply: %w", err)
	case given.Errno != 0:
		err = &os.SyscallError{Syscall: given.Problem, Err: given.Errno}
	case given.Problem != "":
		err = errors.New(given.Problem)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.idle = append(s.idle, on)
	return given, files, err
}

// line takes an idle line, or makes a new one.
func (s *spawner) line() (*line, error) {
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
	theirs := os.NewFile(uintptr(pair[1]), "line")
	defer theirs.Close()
	return newLine(pair[0]), s.lines.send(order{}, []*os.File{theirs})
}

// SpawnerMain must be called at the beginning of main and TestMain, as process.KeeperMain. If this process was started
// as the spawner, or by it, SpawnerMain does that work and never returns. Otherwise it does nothing.
func SpawnerMain() {
	if path, first := os.LookupEnv(firstGuard); first {
		runContained(path)
	}
	if os.Getenv(spawnerGuard) != "1" {
		return
	}
	// If the caller ignores these signals, as nohup does, workers would inherit that. They don't if they are caught here.
	signal.Notify(make(chan os.Signal, 1), unix.SIGHUP, unix.SIGINT, unix.SIGQUIT, unix.SIGTERM)
	for lines := newLine(spawnerLines); ; {
		var nothing order
		files, err := lines.receive(&nothing)
		if err != nil {
			os.Exit(0) // lostreply has ended
		}
		for _, each := range files {
			go serveOrders(each)
		}
	}
}

// serveOrders carries out the orders that come on a line.
func serveOrders(from *os.File) {
	on := newLine(int(from.Fd()))
	defer from.Close()
	for {
		var o order
		with, err := on.receive(&o)
		if err != nil {
			return
		}
		given, made := onOwnThread(o, with)
		if on.send(given, made) != nil {
			return
		}
		closeAll(with)
		closeAll(made)
	}
}

// onOwnThread carries out an order on a new thread. The thread ends with the order: it can't leave the namespaces that
// it has entered.
func onOwnThread(o order, with []*os.File) (given result, made []*os.File) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		// A thread can't enter a mount namespace while it shares its working directory with others: see setns(2).
		err := os.NewSyscallError("unshare", unix.Unshare(unix.CLONE_FS))
		if err == nil {
			given, made, err = carryOut(o, with)
		}
		if err != nil {
			closeAll(made)
			made = nil
			errors.As(err, &given.Errno)
			given.Problem = strings.TrimSuffix(err.Error(), ": "+given.Errno.Error())
		}
	}()
	<-done
	return given, made
}

func carryOut(o order, with []*os.File) (given result, made []*os.File, err error) {
	switch o.Do {
	case doView:
		made, err = makeView(o.Covers)
		return given, made, err
	case doNetwork:
		made, given.SingleUse, err = makeNetwork(o.Ports)
		return given, made, err
	}
	if err := enter(with[0], unix.CLONE_NEWNET); err != nil {
		return given, nil, err
	}
	switch o.Do {
	case doPorts:
		err = setRedirectedPorts(o.Ports)
	case doRefused:
		given.Ports, err = refusedPorts()
	case doDial:
		made, err = dial(o.Dial)
	case doStart:
		given.PID, made, err = start(o.Start, with[1], with[2:])
	}
	return given, made, err
}

// enter moves the thread into a namespace.
func enter(namespace *os.File, kind int) error {
	return os.NewSyscallError("setns", unix.Setns(int(namespace.Fd()), kind))
}

// dial connects to a server in the thread's network. The address must be an IP address: Go would look up a name on
// another thread.
func dial(address string) ([]*os.File, error) {
	dialer := net.Dialer{Control: withOption(unix.SOL_SOCKET, unix.SO_MARK, fromOutside)}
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
func start(p program, view *os.File, streams []*os.File) (pid int, made []*os.File, err error) {
	if err := enter(view, unix.CLONE_NEWNS); err != nil {
		return 0, nil, err
	}
	if p.Listens {
		if asked, err := announceListen(); err == nil {
			made = []*os.File{asked}
		}
	}
	attributes := &syscall.ProcAttr{Dir: p.Dir, Env: p.Env,
		Sys: &syscall.SysProcAttr{Setpgid: true, Cloneflags: unix.CLONE_PARENT}}
	for _, each := range streams {
		attributes.Files = append(attributes.Files, each.Fd())
	}
	if p.Contained {
		pid, err = startContained(p.Path, p.Args, attributes)
	} else if err = dropRights(); err == nil {
		pid, err = syscall.ForkExec(p.Path, p.Args, attributes)
	}
	return pid, made, os.NewSyscallError("start", err)
}

// dropRights keeps programs that this thread starts from inheriting the spawner's privileges.
func dropRights() error {
	return unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0)
}
