// Package spawner executes requests in a subprocess of lostreply that is allowed to create and enter namespaces. An
// unprivileged user may do so only inside a user namespace, which a multithreaded program can't enter: see setns(2).
//
// The subprocess is stateless. Requests and responses carry the file descriptors that they need.
package spawner

import (
	"encoding/gob"
	"errors"
	"fmt"
	"math"
	"os"
	"os/signal"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// Request is an operation to execute in the privileged helper process (the spawner). It must be a pointer to a
// gob-encodable struct whose type was registered with Main.
type Request interface {
	// Execute does the work, on a thread that ends afterwards. So it may enter namespaces and drop privileges. What it
	// writes into the request's fields goes back to the caller, with the files that it returns.
	Execute(attached []*os.File) ([]*os.File, error)
}

// failure is the serialized form of a request's error. Both fields are zero on success.
type failure struct {
	Text  string
	Errno syscall.Errno // 0 if no system call has failed
}

// variable is the environment variable that makes Main run the spawner.
const variable = "LOSTREPLY_SPAWNER"

// controlFD is the descriptor on which the spawner receives new connections.
const controlFD = 3

// Spawner is the client of one spawner process. It is safe for concurrent use.
type Spawner struct {
	process *os.Process
	control *conn // passes new connections to the process

	mutex sync.Mutex
	idle  []*conn // each request in progress needs its own connection
}

// Start starts this program again as a spawner. The spawner ends at Close, or when this process does.
func Start(attributes *syscall.SysProcAttr) (*Spawner, error) {
	return connect(func(socket *os.File) (int, error) { return fork(socket, attributes) })
}

// StartInit starts a further spawner, which is process 1 of a new PID namespace. It has the privileges of s.
func (s *Spawner) StartInit() (*Spawner, error) {
	return connect(func(socket *os.File) (int, error) {
		var request startInit
		_, err := s.Call(&request, socket)
		return request.PID, err
	})
}

type startInit struct{ PID int }

func (r *startInit) Execute(attached []*os.File) (_ []*os.File, err error) {
	r.PID, err = fork(attached[0], &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWPID | unix.CLONE_PARENT})
	return nil, err
}

func fork(socket *os.File, attributes *syscall.SysProcAttr) (int, error) {
	attributes.Setpgid = true // so that Ctrl-C in the terminal does not end it
	return syscall.ForkExec("/proc/self/exe", []string{"lostreply-spawner"}, &syscall.ProcAttr{
		Dir: "/", Env: []string{variable + "=1"}, Files: []uintptr{0, 2, 2, socket.Fd()}, Sys: attributes})
}

func connect(start func(socket *os.File) (pid int, err error)) (*Spawner, error) {
	control, childEnd, err := newConnPair()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	s := &Spawner{control: control}
	pid, err := start(childEnd)
	if err == nil {
		s.process, err = os.FindProcess(pid)
	}
	if err != nil {
		control.close()
		return nil, err
	}
	return s, nil
}

// PID is the id of the spawner's process.
func (s *Spawner) PID() int { return s.process.Pid }

// Close terminates the spawner process and waits for it to exit.
func (s *Spawner) Close() error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, c := range append(s.idle, s.control) {
		c.close()
	}
	s.idle = nil
	_, err := s.process.Wait()
	return err
}

// Call executes a request in the spawner process, passing it the attached files, and waits for the result. Calls may
// run concurrently. If a system call fails, the error wraps its syscall.Errno.
func (s *Spawner) Call(request Request, attached ...*os.File) (files []*os.File, err error) {
	c, err := s.acquireConn()
	if err != nil {
		return nil, fmt.Errorf("the spawner process has ended: %w", err)
	}
	var failed failure
	if err = c.send(attached, &request); err == nil {
		// gob would decode into the arrays of the request's slices, which other goroutines may share.
		reply := reflect.New(reflect.TypeOf(request).Elem())
		if files, err = c.receive(&failed, reply.Interface()); err == nil {
			reflect.ValueOf(request).Elem().Set(reply.Elem())
		}
	}
	switch {
	case err != nil:
		c.close()
		return nil, fmt.Errorf("the spawner process does not reply: %w", err)
	case failed.Errno != 0:
		err = fmt.Errorf("%s%w", failed.Text, failed.Errno)
	case failed.Text != "":
		err = errors.New(failed.Text)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.idle = append(s.idle, c)
	return files, err
}

// acquireConn takes an idle connection, or makes a new one.
func (s *Spawner) acquireConn() (*conn, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		idle := s.idle[last]
		s.idle = s.idle[:last]
		return idle, nil
	}
	c, childEnd, err := newConnPair()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	return c, s.control.send([]*os.File{childEnd}, true)
}

// init pins the main goroutine to the main thread in the spawner process, so that no request runs on that thread.
// /proc/self describes the main thread, and it never exits, so a virtual clock that traced it would wait forever.
// Pinning in Main would be too late: the goroutine may have moved by then.
func init() { //nolint:gochecknoinits // see runtime.LockOSThread
	if os.Getenv(variable) == "1" {
		runtime.LockOSThread()
	}
}

// Main must be called at the start of the program, with one request of each type. In a process that was started as a
// spawner, it never returns.
func Main(requests ...Request) {
	for _, request := range append(requests, &startInit{}) {
		gob.Register(request)
	}
	if os.Getenv(variable) != "1" {
		return
	}
	// Workers must not inherit the files and sockets that lostreply has inherited.
	_ = unix.CloseRange(controlFD, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC)
	// No signal of a worker may end the spawner. It catches them, because its children would inherit "ignore".
	signal.Notify(make(chan os.Signal, 1))
	if os.Getpid() == 1 {
		signal.Ignore(unix.SIGCHLD) // the kernel then reaps the orphans of the namespace: see wait(2)
	}
	control := newConn(controlFD)
	for {
		files, err := control.receive(new(bool))
		if err != nil {
			os.Exit(0) // lostreply has ended
		}
		for _, socket := range files {
			go serve(socket)
		}
	}
}

// serve executes the requests on one connection.
func serve(socket *os.File) {
	c := newConn(int(socket.Fd()))
	defer socket.Close()
	for {
		var request Request
		attached, err := c.receive(&request)
		if err != nil {
			return
		}
		files, err := executeOnNewThread(request, attached)
		CloseAll(attached)
		var failed failure
		if err != nil {
			CloseAll(files)
			files, failed.Text = nil, err.Error()
			if errors.As(err, &failed.Errno) {
				failed.Text = strings.TrimSuffix(failed.Text, failed.Errno.Error())
			}
		}
		err = c.send(files, failed, request)
		CloseAll(files)
		if err != nil {
			return
		}
	}
}

func executeOnNewThread(request Request, attached []*os.File) (files []*os.File, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // without an unlock: the thread ends with this goroutine
		// A thread can't enter a mount namespace while it shares its working directory with others: see setns(2).
		if err = os.NewSyscallError("unshare", unix.Unshare(unix.CLONE_FS)); err == nil {
			files, err = request.Execute(attached)
		}
	}()
	<-done
	return files, err
}

// Enter moves the calling thread into the given namespaces. Call it only from Request.Execute.
func Enter(namespaces ...*os.File) error {
	for _, namespace := range namespaces {
		if err := unix.Setns(int(namespace.Fd()), 0); err != nil {
			return os.NewSyscallError("setns", err)
		}
	}
	return nil
}

// CloseAll closes files.
func CloseAll(files []*os.File) {
	for _, file := range files {
		_ = file.Close()
	}
}
