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
	var rights [2]unix.CapUserData
	err := unix.Capget(&header, &rights[0])
	return err == nil && os.Getuid() == 0 && rights[0].Effective&needed == needed
}

// settings are the kernel settings that can forbid user namespaces to ordinary users.
var settings = []struct{ name, forbids, allows string }{
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu, from 23.10 on
	{"kernel.unprivileged_userns_clone", "0", "1"},             // Debian, up to 10, and Arch's hardened kernel
	{"user.max_user_namespaces", "0", "10000"},
}

// explain says in one line why private networks are impossible here, and how to allow them. Failure is the error of the
// attempt.
func explain(failure error) error {
	// Only a container's seccomp filter forbids unshare(0). And only its AppArmor or SELinux forbids mounts to an
	// administrator.
	if unix.Unshare(0) != nil || isAdministrator() && errors.Is(failure, unix.EACCES) {
		return errors.New("this container allows no private networks: start it with `docker run --privileged`, " +
			"or with `--network none`")
	}
	for _, each := range settings {
		value, _ := os.ReadFile("/proc/sys/" + strings.ReplaceAll(each.name, ".", "/"))
		if strings.TrimSpace(string(value)) == each.forbids && !isAdministrator() {
			return fmt.Errorf("only administrators may make private networks here: allow it with `sudo sysctl -w %s=%s`",
				each.name, each.allows)
		}
	}
	return failure
}
