package doctor

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os/exec"
	"runtime"
	"syscall"
)

// sandboxAdvice is the remedy when lostreply itself runs in a restrictive sandbox, which can't be fixed from inside.
const sandboxAdvice = "If you are a coding agent, ask the user to let you run lostreply outside your sandbox. " +
	"A container needs `docker run --privileged`"

// listenProblem returns an explanation if listen(2) is forbidden, or "". Some sandboxes forbid only TCP, and others
// only Unix sockets.
func listenProblem() string {
	for _, each := range [][2]string{{"tcp", "127.0.0.1:0"}, {"unix", ""}} { // the kernel chooses the port and the name
		listener, err := net.Listen(each[0], each[1])
		if isForbidden(err) {
			return fmt.Sprintf("a sandbox forbids listen, so no database or fake can start (%v). %s",
				err, sandboxAdvice)
		} else if err == nil {
			_ = listener.Close()
		}
	}
	return ""
}

// ptraceProblem returns an explanation if ptrace(2) is forbidden, or "".
func ptraceProblem() string {
	runtime.LockOSThread() // ptrace attaches the child to the calling thread
	defer runtime.UnlockOSThread()
	child := exec.Command("sh", "-c", ":")
	child.SysProcAttr = &syscall.SysProcAttr{Ptrace: true}
	err := child.Start()
	if isForbidden(err) {
		return "ptrace is forbidden, so programs run in real time, and a search can't test leases and late retries. " +
			sandboxAdvice
	} else if err == nil {
		_, _ = child.Process.Kill(), child.Wait()
	}
	return ""
}

// isForbidden reports whether err is how seccomp filters and security modules deny a system call.
func isForbidden(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.ENOSYS)
}
