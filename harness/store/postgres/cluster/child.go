package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
)

// child is a postmaster or initdb that this process has started.
type child struct {
	pid    int
	exited chan struct{} // closed when the process has ended and was reaped
	err    error         // how it ended; valid when exited is closed
	log    string        // the path of its output
}

// spawn starts a program of PostgreSQL, which gets deathSignal when this process ends. In fact, the kernel sends the
// signal as soon as the *thread* that started the program ends. So a goroutine starts the program, and stays on its
// thread until the program has ended. The program gets its own Unix session, so that Ctrl-C does not reach it.
func spawn(runAs identity, dir serverDir, deathSignal syscall.Signal, path string, args ...string) (*child, error) {
	log, err := os.OpenFile(dir.log(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the server's log: %w", err)
	}
	command := exec.Command(path, args...)
	command.Dir, command.Env = dir.path, serverEnvironment()
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: deathSignal}
	command.Stdout, command.Stderr = log, log
	c := &child{exited: make(chan struct{}), log: dir.log()}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // without an unlock: the thread ends with this goroutine
		err := runAs.applyTo(command)
		if err == nil {
			err = command.Start()
		}
		_ = log.Close() // the program has a copy
		if err == nil {
			c.pid = command.Process.Pid
		}
		started <- err
		if err == nil {
			c.err = command.Wait()
			close(c.exited)
		}
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", path, err)
	}
	return c, nil
}

func (c *child) hasExited() bool {
	select {
	case <-c.exited:
		return true
	default:
		return false
	}
}

func (c *child) signal(signal syscall.Signal) error {
	if c.hasExited() {
		return nil
	}
	return syscall.Kill(c.pid, signal)
}

// lastLines returns the last lines of the server's log, for an error message.
func (c *child) lastLines() string {
	const maxLines = 20
	content, err := os.ReadFile(c.log)
	if err != nil {
		return fmt.Sprintf("(its log can't be read: %v)", err)
	}
	lines := strings.Split(strings.TrimSpace(string(content)), "\n")
	return "its last lines:\n  " + strings.Join(lines[max(0, len(lines)-maxLines):], "\n  ")
}

// serverEnvironment is the environment of PostgreSQL's programs, without the user's PG* variables and locale.
func serverEnvironment() []string {
	environment := []string{"LC_ALL=C", "TZ=UTC",
		// A backend keeps freed memory for its next query: mallopt(3). That is faster.
		"MALLOC_TRIM_THRESHOLD_=67108864", "MALLOC_MMAP_THRESHOLD_=33554432"}
	if path, set := os.LookupEnv("PATH"); set {
		environment = append(environment, "PATH="+path)
	}
	return environment
}
