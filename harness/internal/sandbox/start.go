package sandbox

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/spawner"
	"lostreply/harness/internal/sandbox/virtual"
)

// Program describes how to run a program in a sandbox. It implements process.Host.
type Program struct {
	*Sandbox
	// Network is the program's network namespace. It is nil for a server from Factory.Server.
	Network *netns.Private
	// Overrides replace additional files. They remain in effect for all programs in the sandbox.
	Overrides []FileOverride
	// Contained runs the program as PID 1 of its own PID namespace, as in a container. When it exits, the kernel kills
	// its children. It ignores signals for which it has no handler, except SIGKILL and SIGSTOP.
	Contained bool
	// User is set if the program runs in one of Options.Containers. Its paths are then relative to that root.
	User *User
	// Clock is the virtual clock of the program and its children, or nil for real time.
	Clock *virtual.Clock
	// TrapsCommits stops the program at its SQLite commits. It requires a Clock: see virtual.Clock.WatchCommits.
	TrapsCommits bool
	// Worker is the name under which the Clock counts its processes, and IsFirstStart is true unless it has run before. Only then
	// may it be restored: see Sandbox.FollowStarts.
	Worker       string
	IsFirstStart bool
}

// Stopped implements process.Host.
func (p Program) Stopped(pid int) (some, all bool) {
	if p.Clock != nil {
		return p.Clock.Stopped(pid)
	}
	return process.Stopped(pid)
}

// Stat is os.Stat, for a file as the program sees it.
func (p Program) Stat(path string) (fs.FileInfo, error) {
	file, err := p.openInRoot(path, unix.O_PATH)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return file.Stat()
}

// Open is Sandbox.Open, for a file as the program sees it.
func (p Program) Open(path string) (*os.File, error) {
	return p.openInRoot(path, unix.O_RDONLY|unix.O_NONBLOCK)
}

// AddFolder creates a directory in the program's file system, with the given files (name to content). They are
// world-readable and world-writable, because the program may switch users.
func (p Program) AddFolder(path string, files map[string][]byte) error {
	parent, err := p.openInRoot(filepath.Dir(path), unix.O_PATH)
	if err != nil {
		return err
	}
	defer parent.Close()
	root, err := os.OpenRoot(pathOf(parent)) // no link can lead out of it
	if err != nil {
		return err
	}
	defer root.Close()
	folder := filepath.Base(path)
	err = errors.Join(root.Mkdir(folder, 0o755), root.Chmod(folder, 0o755))
	for name, content := range files {
		name = filepath.Join(folder, name)
		err = errors.Join(err, root.WriteFile(name, content, 0o666), root.Chmod(name, 0o666))
	}
	return err
}

func (p Program) openInRoot(path string, flags int) (*os.File, error) {
	if p.User == nil {
		return p.open(path, flags)
	}
	root, err := p.open(containersFolder+p.User.Container, unix.O_PATH)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return openIn(root, path, flags)
}

// Dial connects to a TCP address of a program from Factory.Server, for a server that has no Unix socket.
func (p Program) Dial(ctx context.Context, address string) (net.Conn, error) {
	if p.Sandbox == nil {
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}
	return p.maker.networks.DialIn(p.namespaces[len(p.namespaces)-1], address)
}

// ForkExec is like syscall.ForkExec, but starts the program in the sandbox. The program is a child of this process and
// always dies with it, so Pdeathsig has no effect.
func (p Program) ForkExec(path string, args []string, attributes *syscall.ProcAttr) (pid int, err error) {
	if p.Sandbox == nil {
		if err := keepRootsAccess(attributes.Sys); err != nil {
			return 0, err
		}
		return syscall.ForkExec(path, args, attributes)
	}
	attached := slices.Clone(p.namespaces)
	if p.Network != nil {
		attached = append(attached, p.Network.Namespace())
	}
	request := start{Path: path, Args: args, Dir: attributes.Dir, Env: attributes.Env, Sys: *attributes.Sys,
		Namespaces: len(attached), InterceptListen: p.Network != nil, Contained: p.Contained, OnClock: p.Clock != nil,
		TrapsCommits: p.TrapsCommits, Worker: p.Worker,
		TrapsStarts: p.starts.Images != nil && p.IsFirstStart && !p.Contained && p.User == nil}
	if p.Contained || p.User != nil {
		request.Self, _ = os.Executable() // /proc is there, or there would be no sandbox
		request.Entry = &entry{Path: path, Dir: attributes.Dir, NewPID: p.Contained, User: p.User, OneID: HasOneID(),
			OwnUID: os.Getuid(), OwnGID: os.Getgid(), OnClock: request.OnClock}
	}
	for _, fd := range attributes.Files {
		copied, err := unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return 0, os.NewSyscallError("fcntl", err)
		}
		stream := os.NewFile(uintptr(copied), "stream")
		defer stream.Close()
		attached = append(attached, stream)
	}
	if request.OnClock {
		attached = append(attached, p.Clock.Socket())
	}
	p.mutex.Lock() // no other program may start until the covers are there
	defer p.mutex.Unlock()
	for _, cover := range p.Overrides {
		if !slices.Contains(p.covered, cover) {
			request.Covers, p.covered = append(request.Covers, cover), append(p.covered, cover)
		}
	}
	files, err := p.maker.spawner.Call(&request, attached...)
	if err == nil && p.Network != nil {
		var listens *os.File
		if len(files) > 0 {
			listens = files[0]
		}
		p.Network.WatchListens(listens)
	}
	return request.PID, err
}

// start is the spawner request that starts a program. Attached are the namespaces (PID namespace first), the program's
// standard streams, and its clock's socket. It returns the file from netns.InterceptListen, if requested and supported.
type start struct {
	Path            string // absolute, or relative to Dir
	Args, Env       []string
	Dir             string
	Sys             syscall.SysProcAttr
	Namespaces      int // how many of the files are namespaces
	Covers          []FileOverride
	InterceptListen bool
	Contained       bool
	OnClock         bool
	TrapsCommits    bool
	TrapsStarts     bool
	Worker          string
	Entry           *entry // nil unless lostreply must start again, from the path Self
	Self            string

	PID int // the result
}

func (r *start) Execute(attached []*os.File) (files []*os.File, err error) {
	namespaces := attached[:r.Namespaces]
	if r.Contained { // a thread that has entered a PID namespace can't make one
		namespaces = namespaces[1:]
	}
	if err := spawner.Enter(namespaces...); err != nil {
		return nil, err
	}
	if err := mountCovers(r.Covers); err != nil {
		return nil, err
	}
	if r.InterceptListen {
		if requests, err := netns.InterceptListen(); err == nil {
			files = []*os.File{requests}
		}
	}
	if last := len(attached) - 1; r.OnClock {
		if err := r.joinClock(attached[last]); err != nil {
			return files, fmt.Errorf("attach it to the virtual clock: %w", err)
		}
		attached = attached[:last]
	}
	sys := r.Sys
	sys.Pdeathsig = 0
	sys.Cloneflags |= unix.CLONE_PARENT // a child of lostreply, and not of the spawner
	attributes := &syscall.ProcAttr{Dir: r.Dir, Env: r.Env, Sys: &sys}
	for _, stream := range attached[r.Namespaces:] {
		attributes.Files = append(attributes.Files, stream.Fd())
	}
	if r.InterceptListen { // a worker: through the machine's /dev/null, root could change that device's mode
		null, err := os.Open(os.DevNull)
		if err != nil {
			return files, err
		}
		defer null.Close()
		attributes.Files[0] = null.Fd()
	}
	if r.Entry != nil {
		r.PID, err = r.Entry.start(r.Self, r.Args, attributes)
	} else if err = errors.Join(keepRootsAccess(&sys), dropCapabilities()); err == nil {
		r.PID, err = syscall.ForkExec(r.Path, r.Args, attributes)
	}
	return files, err
}

func (r *start) joinClock(socket *os.File) error {
	role := virtual.Server
	if r.InterceptListen {
		role = virtual.Worker
	}
	err := virtual.Join(socket, role, r.Worker)
	if err == nil && r.TrapsCommits {
		err = virtual.TrapCommits()
	}
	if err == nil && r.TrapsStarts {
		err = virtual.TrapStarts()
	}
	return err
}

// keepRootsAccess is for a program that root starts as another user, with ambient capabilities. It makes them apply
// before exec too, and for access(2): see capabilities(7). The thread must not be used for anything else.
func keepRootsAccess(attributes *syscall.SysProcAttr) error {
	if attributes.Credential == nil {
		return nil
	}
	const noSetuidFixup = 1 << 2
	return unix.Prctl(unix.PR_SET_SECUREBITS, noSetuidFixup, 0, 0, 0)
}

// Override replaces files for all programs in the sandbox, including those that are already running.
func (b *Sandbox) Override(files []FileOverride) error {
	_, err := b.maker.spawner.Call(&overrideFiles{Files: files}, b.namespaces...)
	return err
}

// overrideFiles is the spawner request for Sandbox.Override.
type overrideFiles struct{ Files []FileOverride }

func (r *overrideFiles) Execute(namespaces []*os.File) ([]*os.File, error) {
	if err := spawner.Enter(namespaces...); err != nil {
		return nil, err
	}
	return nil, mountCovers(r.Files)
}
