package sandbox

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"syscall"

	securejoin "github.com/cyphar/filepath-securejoin"
	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/virtual"
)

// Only the new process itself can mount /proc for a new PID namespace and set its IDs in a new user namespace. For a
// program that needs either, lostreply re-executes itself, and enterMain does the setup before exec.

// User describes the identity with which a program runs in a Container.
//
// An unprivileged user can map only one ID, so the program gets a user namespace in which that ID appears as UID and
// owns all files. If UID is root, chown(2) and setuid(2) are faked: see virtual.PretendRoot.
type User struct {
	Container string
	UID, GID  int
	Groups    []int
	// Tmpfs are directories that are empty at each start.
	Tmpfs []string
}

// entry describes the namespace, user and directory setup that a child process performs before it execs a sandboxed
// program: see enterMain.
type entry struct {
	Path, Dir string
	NewPID    bool
	User      *User // nil outside of a Container
	// OneID is true if lostreply can't become other users. Then OwnUID and OwnGID are its ids.
	OneID          bool
	OwnUID, OwnGID int
	OnClock        bool
}

func (e entry) needsUserNamespace() bool {
	return e.User != nil && e.OneID && (e.User.UID != e.OwnUID || e.User.GID != e.OwnGID)
}

// entryVariable is the environment variable for enterMain. Its value is an entry, in JSON.
const entryVariable = "LOSTREPLY_ENTRY"

// hiddenPrefix is prepended to the program's environment variables until exec, so that those such as LD_PRELOAD don't
// affect lostreply.
const hiddenPrefix = "_"

// errorFD is the descriptor on which enterMain reports an error.
const errorFD = 3

// start is like syscall.ForkExec, but first re-executes the lostreply binary at the path self. That process performs
// the setup that e describes, and then execs the program.
func (e entry) start(self string, args []string, attributes *syscall.ProcAttr) (int, error) {
	errorPipe, childEnd, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	defer errorPipe.Close()
	text, _ := json.Marshal(e) // it is a plain value
	environment := []string{entryVariable + "=" + string(text)}
	for _, each := range attributes.Env {
		environment = append(environment, hiddenPrefix+each)
	}
	attributes.Env, attributes.Dir = environment, "/"
	attributes.Files = append(attributes.Files[:errorFD:errorFD], childEnd.Fd())
	attributes.Sys.Cloneflags |= unix.CLONE_NEWNS
	if e.NewPID {
		attributes.Sys.Cloneflags |= unix.CLONE_NEWPID
	}
	if e.needsUserNamespace() {
		attributes.Sys.Cloneflags |= unix.CLONE_NEWUSER
		attributes.Sys.AmbientCaps = spawnerCapabilities
	} else { // The sandbox's /proc has no "self" for a process outside of its namespace. But its process 1 is lostreply too.
		self = "/proc/1/exe"
	}
	pid, err := syscall.ForkExec(self, args, attributes)
	_ = childEnd.Close()
	if err != nil {
		return 0, err
	}
	report, err := io.ReadAll(errorPipe) // a successful exec closes the pipe
	if len(report) == 0 {
		return pid, err
	}
	return 0, fmt.Errorf("%s%w", report[1:], syscall.Errno(report[0]))
}

// enterMain sets up the process and execs the program, if this process was started by entry.start.
func enterMain() {
	var e entry
	if json.Unmarshal([]byte(os.Getenv(entryVariable)), &e) != nil {
		return
	}
	runtime.LockOSThread() // capabilities, ids and filters belong to a thread
	unix.CloseOnExec(errorFD)
	var environment []string
	for _, each := range os.Environ() {
		if own, found := strings.CutPrefix(each, hiddenPrefix); found {
			environment = append(environment, own)
		}
	}
	err := e.enter()
	if err == nil {
		err = unix.Exec(e.Path, os.Args, environment)
	}
	errno, _ := errors.AsType[syscall.Errno](err)
	_, _ = unix.Write(errorFD, append([]byte{byte(errno)}, strings.TrimSuffix(err.Error(), errno.Error())...))
	os.Exit(1)
}

func (e entry) enter() error {
	root := ""
	if e.User != nil {
		root = containersFolder + e.User.Container
	}
	if e.NewPID {
		if err := mountProc(root + "/proc"); err != nil {
			return err
		}
	}
	if e.User == nil {
		return cmp.Or(unix.Chdir(cmp.Or(e.Dir, "/")), dropCapabilities())
	}
	// A user namespace can take only a mount of its own as its root.
	mountErr := mount(root, root, "", unix.MS_BIND|unix.MS_REC, "")
	if err := cmp.Or(mountErr, becomeRoot(root), unix.Chdir("/")); err != nil {
		return err
	}
	inside := func(path string) string { // a link in /proc may lead to the root of another process
		resolved, _ := securejoin.SecureJoin("/", path)
		return resolved
	}
	var errs []error
	if e.needsUserNamespace() { // see user_namespaces(7)
		write := func(file, text string) error { return os.WriteFile("/proc/self/"+file, []byte(text), 0) }
		errs = append(
			errs,
			write("setgroups", "deny"),
			write("uid_map", fmt.Sprint(e.User.UID, e.OwnUID, 1)),
			write("gid_map", fmt.Sprint(e.User.GID, e.OwnGID, 1)),
		)
	}
	for _, folder := range e.User.Tmpfs {
		errs = append(errs, mountTemporary(inside(folder)))
	}
	_, _ = unix.Fchmod(1, 0o666), unix.Fchmod(2, 0o666) // any user may open /dev/stdout, as web servers do
	unix.Umask(0o022)
	errs = append(errs, makeFolders(inside(e.Dir)), os.Chdir(inside(e.Dir)))
	if e.OneID && e.User.UID == 0 {
		errs = append(errs, virtual.PretendRoot(e.OnClock))
	}
	errs = append(errs, dropCapabilities())
	if !e.OneID {
		errs = append(errs, syscall.Setgroups(e.User.Groups), syscall.Setgid(e.User.GID), syscall.Setuid(e.User.UID))
	}
	return cmp.Or(errs...)
}
