package sandbox

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// programCapabilities lists the capabilities(7) that a sandboxed program keeps if it runs as root. They let it manage
// files and switch users, but not mount, enter namespaces, create devices, trace lostreply, or open files by handle.
var programCapabilities = []uintptr{
	unix.CAP_CHOWN, unix.CAP_DAC_OVERRIDE, unix.CAP_FOWNER, unix.CAP_FSETID, unix.CAP_KILL, unix.CAP_SETGID,
	unix.CAP_SETUID, unix.CAP_SETPCAP, unix.CAP_SETFCAP, unix.CAP_NET_BIND_SERVICE, unix.CAP_SYS_CHROOT,
	unix.CAP_AUDIT_WRITE,
}

// spawnerCapabilities lists the Linux capabilities of the helper process that creates namespaces and mounts.
var spawnerCapabilities = slices.Concat(programCapabilities, []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_NET_ADMIN})

// capabilities reads the capability sets of the calling thread.
func capabilities() (header unix.CapUserHeader, sets [2]unix.CapUserData, err error) {
	header.Version = unix.LINUX_CAPABILITY_VERSION_3
	err = unix.Capget(&header, &sets[0])
	return header, sets, err
}

// rootMay reports whether this process runs as root with all the given capabilities.
func rootMay(needed ...uintptr) bool {
	_, sets, err := capabilities()
	lacks := func(capability uintptr) bool { return sets[capability/32].Effective&(1<<(capability%32)) == 0 }
	return err == nil && os.Getuid() == 0 && !slices.ContainsFunc(needed, lacks)
}

// HasOneID reports whether sandboxed programs are limited to lostreply's own user ID, and can't switch users.
func HasOneID() bool {
	ids := knownIDs("uid_map")
	return !rootMay(unix.CAP_SETUID, unix.CAP_SETGID) || len(ids) == 1 && ids[0].Size == 1
}

// isAdministrator reports whether this process is root with the capabilities to create namespaces directly, without a
// user namespace.
func isAdministrator() bool { return rootMay(spawnerCapabilities...) }

// spawnerAttributes says how to start the spawner: with mounts of its own, and in a user namespace if necessary.
func spawnerAttributes() *syscall.SysProcAttr {
	attributes := &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS}
	if isAdministrator() {
		return attributes
	}
	attributes.Cloneflags |= unix.CLONE_NEWUSER
	attributes.AmbientCaps = spawnerCapabilities
	attributes.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getuid(), HostID: os.Getuid(), Size: 1}}
	attributes.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getgid(), HostID: os.Getgid(), Size: 1}}
	if rootMay(unix.CAP_SETUID, unix.CAP_SETGID) { // as in a container: its programs may become other users
		attributes.UidMappings, attributes.GidMappings = knownIDs("uid_map"), knownIDs("gid_map")
		policy, _ := os.ReadFile("/proc/self/setgroups")
		attributes.GidMappingsEnableSetgroups = string(policy) == "allow\n"
	}
	return attributes
}

// knownIDs returns an identity mapping of all IDs that are valid in this user namespace. file is "uid_map" or
// "gid_map": see user_namespaces(7).
func knownIDs(file string) (ranges []syscall.SysProcIDMap) {
	text, _ := os.ReadFile("/proc/self/" + file)
	for line := range strings.Lines(string(text)) {
		var first, outside, count int
		if _, err := fmt.Sscan(line, &first, &outside, &count); err == nil {
			ranges = append(ranges, syscall.SysProcIDMap{ContainerID: first, HostID: first, Size: count})
		}
	}
	return ranges
}

// dropCapabilities restricts the programs that this thread starts: to programCapabilities for root, and to none
// otherwise.
func dropCapabilities() error {
	for capability := uintptr(0); ; capability++ {
		if slices.Contains(programCapabilities, capability) {
			continue
		}
		err := unix.Prctl(unix.PR_CAPBSET_DROP, capability, 0, 0, 0)
		if errors.Is(err, unix.EINVAL) { // the kernel knows no further one
			break
		}
		if err != nil {
			return os.NewSyscallError("drop a capability", err)
		}
	}
	header, sets, err := capabilities()
	if err != nil {
		return err
	}
	sets[0].Inheritable, sets[1].Inheritable = 0, 0 // this empties the ambient set too
	return os.NewSyscallError("capset", unix.Capset(&header, &sets[0]))
}

// usernsSettings are the kernel settings that can forbid user namespaces to ordinary users.
var usernsSettings = []struct{ name, forbids, allows string }{
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu, from 23.10 on
	{"kernel.unprivileged_userns_clone", "0", "1"},             // Debian, up to 10, and Arch's hardened kernel
	{"user.max_user_namespaces", "0", "10000"},
}

// explainForbidden says in one line why sandboxes are impossible here, and how to allow them.
func explainForbidden(err error) error {
	container := errors.New("this container allows no namespaces: start it with `docker run --privileged`")
	// Only a container's seccomp filter forbids unshare(0), which does nothing. And only its AppArmor or SELinux
	// profile keeps an administrator from mounting.
	if unix.Unshare(0) != nil || isAdministrator() && errors.Is(err, unix.EACCES) {
		return container
	}
	for _, setting := range usernsSettings {
		value, _ := os.ReadFile("/proc/sys/" + strings.ReplaceAll(setting.name, ".", "/"))
		if strings.TrimSpace(string(value)) == setting.forbids && !isAdministrator() {
			return fmt.Errorf("only administrators may make namespaces here: allow it with `sudo sysctl -w %s=%s`",
				setting.name, setting.allows)
		}
	}
	if errors.Is(err, unix.ENOSPC) { // see namespaces(7)
		return errors.New("this machine allows no more namespaces: raise the limits that `sysctl -a -r 'user.max_.*_namespaces'` shows")
	}
	// A container hides parts of /proc, and the kernel then mounts no new one.
	if errors.Is(err, unix.EPERM) && errors.Is(unix.Access("/proc/sys/kernel/hostname", unix.W_OK), unix.EROFS) {
		return container
	}
	return fmt.Errorf("%w (it needs Linux 5.13 or later)", err)
}
