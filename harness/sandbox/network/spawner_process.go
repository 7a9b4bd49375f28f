package network

import (
	"context"
	"errors"
	"net"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// SpawnerMain must be called at the beginning of main and TestMain, like process.KeeperMain. In a process that was
// started as the spawner, or by startContained, it never returns. In all others, it does nothing.
func SpawnerMain() {
	if path, ok := os.LookupEnv(containedVariable); ok {
		runContained(path)
	}
	if os.Getenv(spawnerVariable) != "1" {
		return
	}
	// lostreply may have been started with these signals ignored, as by nohup. Workers would then ignore them too.
	// Catching the signals here prevents that: a new program gets the default action for a caught signal.
	signal.Notify(make(chan os.Signal, 1), unix.SIGHUP, unix.SIGINT, unix.SIGQUIT, unix.SIGTERM)
	control := newSpawnerConn(controlFD)
	for {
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
			errors.As(err, &response.Errno) // sent apart from the text; spawner.call joins them again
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

// dial connects to a server in the thread's network. The host must be an IP address. Go would look up a name on another
// thread, which is not in this network.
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

// start starts a program in the thread's network, as the leader of a new process group. CLONE_PARENT makes the program
// a child of lostreply, and not of the spawner. The program has no more rights than lostreply.
func start(p program, mounts *os.File, streams []*os.File) (pid int, files []*os.File, err error) {
	if err := enter(mounts, unix.CLONE_NEWNS); err != nil {
		return 0, nil, err
	}
	if p.InterceptListen {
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
