package selftest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// containerGuard names an environment variable that makes the test binary simulate a container with no network. Its
// value is the file to use as resolv.conf.
const containerGuard = "SELFTEST_CONTAINER"

// containerMain sets up the container in this process's namespaces, drops all capabilities (stricter than `docker run
// --network none`), and execs lostreply. It does nothing unless containerGuard is set.
func containerMain() {
	resolver, inside := os.LookupEnv(containerGuard)
	if !inside {
		return
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	loopback, _ := unix.NewIfreq("lo")
	loopback.SetUint16(unix.IFF_UP)
	err = errors.Join(err,
		unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback),
		os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0),
		os.WriteFile("/proc/sys/user/max_user_namespaces", []byte("0"), 0))
	if resolver != "" {
		err = errors.Join(err, unix.Mount(resolver, "/etc/resolv.conf", "", unix.MS_BIND, ""))
	}
	err = errors.Join(err, unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0),
		os.Unsetenv(containerGuard))
	if err == nil {
		err = unix.Exec(os.Args[0], os.Args, os.Environ())
	}
	panic(err)
}

// runInContainer runs unmodified workers where private networks are unavailable.
func runInContainer(t *testing.T, resolver string) (output string, status int) {
	t.Helper()
	lostreply := command(t.Context(), "run", filepath.Join(unpack(t, "container"), "strangers.yaml"))
	inside := exec.Command("/proc/self/exe")
	inside.Args = lostreply.Args
	inside.Env = append(lostreply.Env, containerGuard+"="+resolver)
	const account = 1 // exists on every machine; initdb needs an account
	inside.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNET | unix.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: account, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: account, HostID: os.Getgid(), Size: 1}},
		AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN, unix.CAP_SYS_RESOURCE},
	}
	text, err := inside.CombinedOutput()
	if inside.ProcessState == nil {
		t.Fatal(err)
	}
	return string(text), inside.ProcessState.ExitCode()
}

func TestOfflineContainerServesAsPrivateNetwork(t *testing.T) {
	t.Parallel()
	resolver := filepath.Join(t.TempDir(), "resolv.conf")
	const before = "nameserver 203.0.113.1\n"
	write(t, resolver, before)
	if output, status := runInContainer(t, resolver); status != 0 {
		t.Errorf("exit status %d:\n%s", status, output)
	}
	if after := readFile(t, resolver); after != before {
		t.Errorf("resolv.conf was not put back: %s", after)
	}
}

func TestHintOnEnablingPrivateNetworks(t *testing.T) {
	t.Parallel()
	output, status := runInContainer(t, "")
	const line = "\nprograms share the machine's network, and can reach real services: " +
		"only administrators may make private networks here: " +
		"allow it with `sudo sysctl -w user.max_user_namespaces=10000`\n"
	if status != 3 || strings.Count("\n"+output, line) != 1 {
		t.Errorf("exit status %d, and it does not say once %s%s", status, line, output)
	}
}
