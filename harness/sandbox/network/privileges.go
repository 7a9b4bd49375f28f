package network

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// isAdministrator reports whether this process may make networks and mounts. Other processes need a user namespace for
// that.
func isAdministrator() bool {
	const needed = 1<<unix.CAP_SYS_ADMIN | 1<<unix.CAP_NET_ADMIN | 1<<unix.CAP_SYS_CHROOT
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var capabilities [2]unix.CapUserData
	err := unix.Capget(&header, &capabilities[0])
	return err == nil && os.Getuid() == 0 && capabilities[0].Effective&needed == needed
}

// usernsSettings are the kernel settings that can forbid user namespaces to ordinary users.
var usernsSettings = []struct{ name, forbids, allows string }{
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu, from 23.10 on
	{"kernel.unprivileged_userns_clone", "0", "1"},             // Debian, up to 10, and Arch's hardened kernel
	{"user.max_user_namespaces", "0", "10000"},
}

// explainForbidden says in one line why private networks are impossible here, and how to allow them.
func explainForbidden(err error) error {
	// There are two signs of a container. Only its seccomp filter forbids unshare(0), which does nothing. And only its
	// AppArmor or SELinux profile keeps an administrator from mounting.
	if unix.Unshare(0) != nil || isAdministrator() && errors.Is(err, unix.EACCES) {
		return errors.New("this container allows no private networks: start it with `docker run --privileged`, " +
			"or with `--network none`")
	}
	for _, setting := range usernsSettings {
		value, _ := os.ReadFile("/proc/sys/" + strings.ReplaceAll(setting.name, ".", "/"))
		if strings.TrimSpace(string(value)) == setting.forbids && !isAdministrator() {
			return fmt.Errorf("only administrators may make private networks here: allow it with `sudo sysctl -w %s=%s`",
				setting.name, setting.allows)
		}
	}
	return err
}
