package netns

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/testinput"
)

const probeVariable = "PROBE_ADDRESS"

// Programs find a free port by listening on it, and then close that socket and listen again. lostreply has a descriptor
// of the first socket for a moment. A child that it forks in that moment would keep the port in use.
func TestAProgramCanReuseItsPortWhileLostreplyForks(t *testing.T) {
	if address := os.Getenv(probeVariable); address != "" {
		listenRepeatedly(t, address)
		return
	}
	var output strings.Builder
	program := exec.Command("/proc/self/exe", "-test.run", t.Name())
	program.Env = append(os.Environ(), probeVariable+"="+reserveAddress(t))
	program.Stdout = &output
	go serveListens(startIntercepted(t, program), Watcher{OnListen: func(uint16) {}})

	forking, stop := context.WithCancel(t.Context())
	var forks sync.WaitGroup
	forks.Go(func() {
		for forking.Err() == nil {
			_ = exec.Command("true").Run()
		}
	})
	err := program.Wait()
	stop()
	forks.Wait()
	if err != nil {
		t.Errorf("%v:\n%s", err, &output)
	}
}

func listenRepeatedly(t *testing.T, address string) {
	for round := range 1000 {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		_ = listener.Close()
	}
}

// reserveAddress returns a local address that is free to listen on, and that the kernel assigns to no other program.
func reserveAddress(t *testing.T) string {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(socket) })
	if err := unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1); err != nil {
		t.Fatal(err)
	}
	if err := unix.Bind(socket, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		t.Fatal(err)
	}
	address, err := unix.Getsockname(socket)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("127.0.0.1:%d", address.(*unix.SockaddrInet4).Port)
}

// startIntercepted starts a program under InterceptListen, and returns the file of its requests.
func startIntercepted(t *testing.T, program *exec.Cmd) *os.File {
	var requests *os.File
	var interceptErr, startErr error
	var thread sync.WaitGroup
	thread.Go(func() {
		runtime.LockOSThread() // for good, so that the thread ends with its filter
		_ = unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
		if requests, interceptErr = InterceptListen(); interceptErr == nil {
			startErr = program.Start()
		}
	})
	thread.Wait()
	if interceptErr != nil {
		testinput.Skip(t, interceptErr.Error())
	}
	if startErr != nil {
		t.Fatal(startErr)
	}
	// Go polls only a file that was non-blocking when it was wrapped, as it is after the spawner has sent it.
	defer requests.Close()
	fd, err := unix.FcntlInt(requests.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	return os.NewFile(uintptr(fd), requests.Name())
}
