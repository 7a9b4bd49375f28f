package netns

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// InterceptListen installs a seccomp filter that hands listen(2) calls to lostreply, for all programs that the calling
// thread starts afterwards. It returns the notification file to pass to Private.WatchListens.
func InterceptListen() (*os.File, error) {
	if _, err := unix.PidfdGetfd(-1, -1, 0); !errors.Is(err, unix.EBADF) {
		// An old kernel or a container: serveListens could not access the program's socket.
		return nil, os.NewSyscallError("pidfd_getfd", err)
	}
	const number, arch = 0, 4 // offsets in seccomp_data: see seccomp(2)
	const load, equal, end = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_RET
	arches := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}
	filter := []unix.SockFilter{
		{Code: load, K: arch},
		{Code: equal, K: arches[runtime.GOARCH], Jf: 3}, // if not, skip to ALLOW
		{Code: load, K: number},
		{Code: equal, K: unix.SYS_LISTEN, Jf: 1}, // if not, skip to ALLOW
		{Code: end, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: end, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	notifyFD, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER,
		unix.SECCOMP_FILTER_FLAG_NEW_LISTENER|unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return nil, os.NewSyscallError("seccomp", errno)
	}
	return os.NewFile(notifyFD, "listens"), unix.SetNonblock(int(notifyFD), true)
}

// listenRequest and listenResponse are the kernel's seccomp_notif and seccomp_notif_resp. A later kernel may write more
// fields: the padding at the end has room for them.
type listenRequest struct {
	id        uint64
	thread    uint32
	_         uint32
	_         [2]uint64
	arguments [6]uint64
	_         [256]byte
}

type listenResponse struct {
	id    uint64
	_     int64
	errno int32 // negative
	flags uint32
	_     [256]byte
}

// serveListens performs each listen(2) on the program's behalf, and calls OnListen before the program resumes, so
// lostreply learns the port before any client can. It returns when requests is closed or all programs have exited.
func serveListens(requests *os.File, watcher Watcher) {
	defer requests.Close()
	raw, err := requests.SyscallConn()
	for err == nil {
		var request listenRequest
		if request, err = nextListen(raw, watcher.Work); err != nil {
			return
		}
		response := listenResponse{id: request.id}
		err = raw.Control(func(fd uintptr) {
			port, listenErr := listenFor(fd, &request)
			var errno unix.Errno
			switch {
			case listenErr == nil:
				watcher.OnListen(port)
			case errors.As(listenErr, &errno):
				response.errno = -int32(errno)
			default:
				response.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
				if errors.Is(listenErr, errInaccessible) {
					watcher.OnListen(0)
				}
			}
			_ = seccompCall(fd, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&response))
		})
		watcher.Work.End()
	}
}

// nextListen waits for the next intercepted listen(2). On success it has called work.Begin.
func nextListen(raw syscall.RawConn, work *realtime.Work) (request listenRequest, err error) {
	readErr := raw.Read(func(fd uintptr) bool {
		for {
			fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
			count, callErr := unix.Poll(fds, 0) // the ioctl would block if there is no request
			switch {
			case errors.Is(callErr, unix.EINTR):
				continue
			case callErr == nil && count == 0:
				return false
			case callErr == nil && fds[0].Revents&unix.POLLIN == 0:
				callErr = io.EOF
			case callErr == nil:
				request = listenRequest{}
				work.Begin()
				if callErr = seccompCall(fd, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&request)); callErr != nil {
					work.End()
				}
			}
			if !errors.Is(callErr, unix.ENOENT) { // ENOENT means that the program was killed meanwhile
				err = callErr
				return true
			}
		}
	})
	return request, cmp.Or(readErr, err)
}

// After these errors, the program must do its listen(2) itself.
var (
	errInaccessible = errors.New("the socket is not accessible")
	errNoPort       = errors.New("not a TCP socket of a running program")
)

// listenFor does the requested listen(2) on the program's own socket, and returns the port. If the error is an Errno,
// the program's listen(2) must fail with it.
func listenFor(notifyFD uintptr, request *listenRequest) (port uint16, err error) {
	// A child forked now would have the socket until its exec, and keep the port in use after the program has closed it.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	socket, err := socketOf(int(request.thread), int(int32(request.arguments[0])))
	if err != nil {
		return 0, errInaccessible
	}
	defer unix.Close(socket)
	// If the program has been killed, another one may have its process id by now.
	if seccompCall(notifyFD, unix.SECCOMP_IOCTL_NOTIF_ID_VALID, unsafe.Pointer(&request.id)) != nil {
		return 0, errNoPort
	}
	protocol, err := unix.GetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_PROTOCOL)
	if err != nil || protocol != unix.IPPROTO_TCP && protocol != unix.IPPROTO_MPTCP {
		return 0, errNoPort
	}
	if err := unix.Listen(socket, int(int32(request.arguments[1]))); err != nil {
		return 0, err
	}
	address, err := unix.Getsockname(socket)
	switch at := address.(type) {
	case *unix.SockaddrInet4:
		return uint16(at.Port), nil
	case *unix.SockaddrInet6:
		return uint16(at.Port), nil
	}
	return 0, err
}

// socketOf duplicates another thread's socket.
func socketOf(thread, fd int) (int, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", thread))
	if err != nil {
		return 0, err
	}
	_, group, _ := strings.Cut(string(status), "\nTgid:") // proc_pid_status(5)
	var pid int
	if _, err := fmt.Sscan(group, &pid); err != nil {
		return 0, err
	}
	pidfd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return 0, err
	}
	defer unix.Close(pidfd)
	return unix.PidfdGetfd(pidfd, fd, 0)
}

func seccompCall(fd uintptr, request uint, message unsafe.Pointer) error {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, uintptr(request), uintptr(message))
	if errno != 0 {
		return errno
	}
	return nil
}
