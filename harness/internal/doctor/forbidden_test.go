package doctor

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/testinput"
)

// With the argument "examine", the test binary prints the problems up to the clock check, so it starts no server.
func TestMain(m *testing.M) {
	sandbox.Main()
	if len(os.Args) != 2 || os.Args[1] != "examine" {
		os.Exit(m.Run())
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	fmt.Println(Examine(ctx, func(string) {}, func(part Capability) {
		fmt.Printf("%s optional=%t: %s\n", part.Name, part.Optional, part.Problem)
		if part.Name == "clock" {
			cancel()
		}
	}))
}

func TestInsideASandbox(t *testing.T) {
	const (
		listen = `listen optional=false: a sandbox forbids listen.*outside your sandbox.*\n`
		ptrace = `clock optional=true: ptrace is forbidden.*outside your sandbox.*\n`
	)
	for _, each := range []struct {
		name      string
		forbidden []uint32
		want      string
	}{
		{"listen", []uint32{unix.SYS_LISTEN}, "^" + listen},
		{"socket", []uint32{unix.SYS_SOCKET}, "^" + listen},
		{"ptrace", []uint32{unix.SYS_PTRACE}, `^namespaces.*\nlayers.*\n` + ptrace},
		{"both", []uint32{unix.SYS_LISTEN, unix.SYS_PTRACE}, "^" + listen + ptrace},
	} {
		t.Run(each.name, func(t *testing.T) {
			forbid(t, each.forbidden)
			out, err := exec.Command("/proc/self/exe", "examine").Output()
			if err != nil || !regexp.MustCompile(each.want).Match(out) {
				t.Errorf("want %s, got (%v)\n%s", each.want, err, out)
			}
		})
	}
}

// forbid makes system calls fail in the test's thread and its children. The thread stays locked, so it ends with the
// test.
func forbid(t *testing.T, calls []uint32) {
	t.Helper()
	runtime.LockOSThread()
	filter := []unix.SockFilter{{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}} // the call's number
	for _, call := range calls {
		filter = append(filter, unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: call, Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)})
	}
	filter = append(filter, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW})
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
	address := unsafe.Pointer(&program)
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(address)); errno != 0 {
		testinput.Skip(t, "this machine allows no seccomp filter: "+errno.Error())
	}
}
