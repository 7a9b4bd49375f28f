// Package sandbox isolates the programs of a run from the host, using Linux namespaces.
//
//	view.go        files: a copy-on-write overlay of the host, without its Unix sockets and FIFOs
//	layer.go       lower layers, which pass the output of setups and compilers (cache.go) to later sandboxes
//	start.go       processes: one PID namespace per run, which its programs can't leave
//	container.go   an image as a program's root file system, with enter.go
//	clock.go       a virtual clock shared by the programs of a run (package virtual)
//	starts.go      images of the programs' starts, which the runs of a search share (package snapshot)
//	netns/         a network namespace per program, in which all connections go to lostreply
//
// Like a container, a sandbox protects against accidents. It is no defense against kernel exploits.
//
// Beyond the limits in docs/reference/ENVIRONMENT.md: a file that is itself a mount point shares its locks with the
// host. An unprivileged user can't overlay a directory that contains a mount, so its files are copied: files above 32
// MB are read-only instead, and a directory that the user can't list appears nearly empty. Kernel keyrings are shared
// with the host.
package sandbox

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/snapshot"
	"lostreply/harness/internal/sandbox/spawner"
	"lostreply/harness/internal/sandbox/virtual"
)

// Main must be the first call in main and in TestMain. lostreply re-executes its own binary for the subprocesses that
// create namespaces and clean up. In those, Main never returns.
func Main() {
	process.KeeperMain()
	virtual.Main()
	enterMain()
	spawner.Main(append(netns.Requests(),
		&prepare{}, &makeView{}, &isEmpty{}, &start{}, &adopt{}, &saveLayer{}, &listChanges{}, &remove{},
		&findFiles{}, &pack{}, &unpack{}, &makeClockFile{}, &tryClock{}, &overrideFiles{}, &servePIDs{})...)
}

// Config contains the settings shared by all sandboxes of a Factory.
type Config struct {
	// TLS is the server configuration with which the private networks terminate TLS.
	TLS *tls.Config
	// Overrides replace host files for all programs.
	Overrides []FileOverride
	// Keeper removes the Factory's directories if lostreply is killed. It may be nil.
	Keeper *process.Keeper
	// Log gets warnings.
	Log func(line string)
}

// Factory creates sandboxes. It is safe for concurrent use. A nil *Factory creates nil sandboxes, which isolate
// nothing.
type Factory struct {
	networks *netns.Factory
	config   Config
	spawner  *spawner.Spawner
	storage  storage
	folders  []string     // the temporary directories that it has made
	opened   atomic.Int64 // how many sandboxes and layers there have been

	mutex   sync.Mutex
	inits   []*spawner.Spawner // each is process 1 of a PID namespace that no sandbox uses now
	adopted map[string]Layer   // by project directory: see Factory.adopt
	caches  []Layer            // see Sandbox.keepCaches
	saving  sync.Mutex         // held during Sandbox.keepCaches

	serversMutex sync.Mutex
	servers      map[string]*Sandbox // by directory: see Server
}

// NewFactory returns a Factory, which the caller must close. It returns a ForbiddenError if this machine does not allow
// sandboxes.
func NewFactory(config Config) (*Factory, error) {
	m := &Factory{config: config, adopted: map[string]Layer{}, servers: map[string]*Sandbox{}}
	if err := m.makeFolders(); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	if err := m.startSpawner(); err != nil {
		return nil, errors.Join(ForbiddenError{explainForbidden(err)}, m.Close())
	}
	return m, nil
}

// ForbiddenError explains in one line why this machine does not allow sandboxes or the virtual clock.
type ForbiddenError struct{ error }

// makeFolders creates the Factory's temporary directory, and writes the sandboxes' hosts and resolv.conf files there.
// If overlay layers are stored on disk, it also creates a directory for them.
func (m *Factory) makeFolders() (err error) {
	if m.storage, err = storageFromEnvironment(); err != nil {
		return err
	}
	if m.storage.Folder, err = m.tempFolder(""); err != nil {
		return err
	}
	for target, content := range netns.ResolverFiles() {
		file := filepath.Join(m.storage.Folder, filepath.Base(target))
		// A worker may change its user, so everybody may read them, whatever the umask.
		if err := errors.Join(os.WriteFile(file, []byte(content), 0o644), os.Chmod(file, 0o644)); err != nil {
			return err
		}
		m.config.Overrides = append(m.config.Overrides, FileOverride{Target: target, With: file})
	}
	if m.storage.Disk != "" {
		m.storage.Disk, err = m.tempFolder(m.storage.Disk)
	}
	return err
}

func (m *Factory) tempFolder(parent string) (string, error) {
	folder, err := os.MkdirTemp(parent, "lostreply-sandbox-")
	if err == nil {
		folder, err = realPath(folder)
	}
	if err != nil {
		return "", fmt.Errorf("create a directory for the sandboxes: %w", err)
	}
	m.folders = append(m.folders, folder)
	return folder, m.config.Keeper.WatchDirectory(folder)
}

// startSpawner starts the spawner. It makes one sandbox and one network, to find out now whether the kernel allows it.
func (m *Factory) startSpawner() (err error) {
	if m.spawner, err = spawner.Start(spawnerAttributes()); err != nil {
		return err
	}
	m.networks = netns.NewFactory(m.spawner, m.config.TLS)
	request := prepare{Storage: m.storage}
	if _, err := m.spawner.Call(&request); err != nil {
		return err
	}
	m.storage = request.Storage
	private, err := m.networks.Network(nil, netns.Watcher{})
	if err != nil {
		return err
	}
	private.Close()
	box, err := m.Open(Options{})
	if err != nil {
		return err
	}
	return box.Close()
}

// Close releases the Factory's processes and directories. Call it after all its sandboxes are closed.
func (m *Factory) Close() (err error) {
	if m.spawner != nil {
		for _, box := range m.servers {
			err = errors.Join(err, box.Close())
		}
		m.networks.Close()
		for _, each := range append(m.inits, m.spawner) {
			err = errors.Join(err, each.Close())
		}
	}
	for _, folder := range m.folders {
		err = errors.Join(err, os.RemoveAll(folder), m.config.Keeper.ForgetDirectory(folder))
	}
	return err
}

// Options describe one sandbox.
type Options struct {
	// Projects lists the programs' project directories. They are writable even if their files have another owner or
	// group.
	Projects []string
	// Below lists the lower layers between the host's files and the sandbox's writable layer, lowest first.
	Below []Layer
	// Containers lists the image root file systems in which programs can run: see Program.User.
	Containers []Container
	// Starts is for Sandbox.FollowStarts.
	Starts snapshot.Use
	// Scratch is a directory of which later sandboxes get nothing, not even a cache.
	Scratch string
}

// Sandbox is the isolated file system and PID namespace of one run. It is safe for concurrent use.
//
// A nil *Sandbox provides no isolation: its programs write to real files and see all processes.
type Sandbox struct {
	maker      *Factory
	init       *spawner.Spawner
	view       makeView
	starts     snapshot.Use
	projects   []string   // as in Options, without links
	scratch    string     // likewise
	files      []*os.File // as makeView returns them
	namespaces []*os.File // those of files that programs enter

	mutex        sync.Mutex
	covered      []FileOverride
	startUpFiles map[string]version // see NoteConnection; nil during the start-up
}

// Open creates a sandbox. The caller must close it.
func (m *Factory) Open(options Options) (*Sandbox, error) {
	if m == nil {
		return nil, nil
	}
	below, err := m.layersFor(options)
	if err != nil {
		return nil, fmt.Errorf("make a sandbox: %w", err)
	}
	box, err := m.open(below, options, "")
	if err != nil {
		return nil, err
	}
	if options.Scratch != "" {
		box.scratch, _ = realPath(options.Scratch)
	}
	for _, project := range options.Projects {
		if path, err := realPath(project); err == nil {
			box.projects = append(box.projects, path)
		}
	}
	return box, nil
}

// Server returns the process.Host for servers, such as databases, that keep their data and Unix sockets in the given
// host directory. Apart from that directory they are sandboxed, with a loopback-only network. The sandbox exists until
// the Factory is closed. A nil clock means real time.
func (m *Factory) Server(folder string, clock *virtual.Clock) (_ Program, err error) {
	if m == nil {
		return Program{}, nil
	}
	if folder, err = realPath(folder); err != nil {
		return Program{}, err
	}
	m.serversMutex.Lock()
	defer m.serversMutex.Unlock()
	if m.servers[folder] == nil {
		box, err := m.open(nil, Options{}, folder)
		if err != nil {
			return Program{}, err
		}
		m.servers[folder] = box
	}
	return Program{Sandbox: m.servers[folder], Clock: clock}, nil
}

func (m *Factory) open(below []Layer, options Options, serverFolder string) (_ *Sandbox, err error) {
	number := m.opened.Add(1)
	box := &Sandbox{maker: m, starts: options.Starts, view: makeView{
		Storage:      m.storage,
		Name:         fmt.Sprint(number),
		Below:        below,
		Covers:       m.config.Overrides,
		LastPID:      lastPID(number),
		Containers:   options.Containers,
		ServerFolder: serverFolder,
	}}
	if options.Starts.Records {
		box.view.LastPID = snapshot.FirstPID
	}
	if box.init, err = m.acquireInit(); err != nil {
		return nil, fmt.Errorf("make a PID namespace: %w", err)
	}
	if box.files, err = box.init.Call(&box.view); err != nil {
		return nil, errors.Join(fmt.Errorf("make a sandbox: %w", err), box.init.Close())
	}
	box.namespaces = box.files[firstNamespace:]
	for _, warning := range box.view.Warnings {
		m.config.Log(warning)
	}
	return box, nil
}

// Networks returns the factory of private networks for the sandbox's programs.
func (b *Sandbox) Networks() *netns.Factory { return b.maker.networks }

// layersFor returns the read-only overlay layers for a new sandbox, lowest first.
func (m *Factory) layersFor(options Options) (layers []Layer, err error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for _, project := range append([]string{"/"}, options.Projects...) {
		if _, known := m.adopted[project]; !known {
			if m.adopted[project], err = m.adopt(project); err != nil {
				delete(m.adopted, project)
				return nil, err
			}
		}
		if layer := m.adopted[project]; layer != "" && !slices.Contains(layers, layer) {
			layers = append(layers, layer)
		}
	}
	return slices.Concat(layers, m.caches, options.Below), nil
}

// lastPID returns the ns_last_pid value for the sandbox with the given number. Its PIDs start above the host's latest,
// so that a host PID file matches no sandboxed process. They also vary between runs, as in production; otherwise an
// idempotency key that contains a PID would seem stable.
func lastPID(sandbox int64) (pid int) {
	text, _ := os.ReadFile(snapshot.LastPIDFile)
	_, _ = fmt.Sscan(string(text), &pid)
	return max(pid, snapshot.EndPID) + int(sandbox%50)*100
}

// acquireInit returns an idle PID namespace or creates one. Namespaces are pooled because their init process is slow to
// start.
func (m *Factory) acquireInit() (*spawner.Spawner, error) {
	m.mutex.Lock()
	if last := len(m.inits) - 1; last >= 0 {
		defer m.mutex.Unlock()
		init := m.inits[last]
		m.inits = m.inits[:last]
		return init, nil
	}
	m.mutex.Unlock()
	return m.spawner.StartInit()
}

// isEmpty is a request to process 1 of a PID namespace. It fails if there is any other process.
type isEmpty struct{ HadImages bool }

func (r *isEmpty) Execute([]*os.File) ([]*os.File, error) {
	if !errors.Is(unix.Kill(-1, 0), unix.ESRCH) {
		return nil, errors.New("processes are left")
	}
	if r.HadImages {
		return nil, holdsNoRecordedID()
	}
	return nil, nil
}

// Close discards what the sandbox's programs have written, except their caches. They must have ended, and been reaped.
func (b *Sandbox) Close() error {
	if b == nil {
		return nil
	}
	m := b.maker
	b.keepCaches()
	spawner.CloseAll(b.files)
	var err error
	if _, notEmpty := b.init.Call(&isEmpty{HadImages: b.starts.Images != nil}); notEmpty != nil {
		// Closing PID 1 kills them. Don't wait: it exits only after this process has reaped its children there.
		go b.init.Close()
	} else {
		m.mutex.Lock()
		m.inits = append(m.inits, b.init)
		m.mutex.Unlock()
	}
	if m.storage.Disk != "" {
		_, err = m.spawner.Call(&remove{Path: filepath.Join(m.storage.Disk, b.view.Name)})
	}
	return err
}

// Open opens a file as the sandbox's programs see it, for reading. The path is absolute. Open does not wait for the
// writer of a FIFO.
func (b *Sandbox) Open(path string) (*os.File, error) {
	return b.open(path, unix.O_RDONLY|unix.O_NONBLOCK)
}

// Stat is os.Stat, for a file as the sandbox's programs see it. The path is absolute.
func (b *Sandbox) Stat(path string) (fs.FileInfo, error) {
	file, err := b.open(path, unix.O_PATH)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return file.Stat()
}

func (b *Sandbox) open(path string, flags int) (*os.File, error) {
	if b == nil {
		return os.OpenFile(path, flags, 0)
	}
	return openIn(b.files[rootFile], path, flags)
}

func openIn(root *os.File, path string, flags int) (*os.File, error) {
	// With RESOLVE_IN_ROOT, an absolute link leads where it does for the programs: see openat2(2).
	how := &unix.OpenHow{Flags: uint64(flags | unix.O_CLOEXEC), Resolve: unix.RESOLVE_IN_ROOT}
	for {
		fd, err := unix.Openat2(int(root.Fd()), path, how)
		if err == nil {
			return os.NewFile(uintptr(fd), path), nil
		}
		if !errors.Is(err, unix.EAGAIN) { // which means that something was mounted or renamed meanwhile
			return nil, &fs.PathError{Op: "open", Path: path, Err: err}
		}
	}
}

// minFree is the number of free bytes below which a file system counts as full.
const minFree = 256 << 10

// Full returns an error with a remedy if the sandbox's writable layer or a temporary disk is out of space. A program's
// failure must then not be blamed on the program.
func (b *Sandbox) Full() error {
	disks := []string{os.TempDir()}
	if b != nil {
		if isFull(pathOf(b.files[layerFile])) {
			return b.LayerFull()
		}
		b.maker.serversMutex.Lock()
		disks = slices.AppendSeq(disks, maps.Keys(b.maker.servers))
		b.maker.serversMutex.Unlock()
	}
	for _, disk := range disks {
		if isFull(disk) {
			return fmt.Errorf("the temporary disk at %s is full: make room there", disk)
		}
	}
	return nil
}

// LayerFull returns the error that Full would return for a full writable layer. It exists because a layer may be full
// only briefly, if a program removes the file that did not fit.
func (b *Sandbox) LayerFull() error {
	var stat unix.Statfs_t
	if b == nil || unix.Statfs(pathOf(b.files[layerFile]), &stat) != nil {
		return errors.New("a disk is full: make room on it")
	}
	return fmt.Errorf("the run's layer of files is full (%d MB): set %s to a size such as 16g, or to a folder on a "+
		"disk with more room", int64(stat.Blocks)*stat.Bsize>>20, layerVariable)
}

func isFull(path string) bool {
	var stat unix.Statfs_t
	if unix.Statfs(path, &stat) != nil || stat.Blocks == 0 { // 0 means that it has no limit
		return false
	}
	return int64(stat.Bavail)*stat.Bsize < minFree || stat.Files > 0 && stat.Ffree == 0
}

// pathOf returns the /proc/self/fd path of an open directory.
func pathOf(file *os.File) string { return fmt.Sprintf("/proc/self/fd/%d/.", file.Fd()) }

// realPath makes a path absolute, and resolves its links.
func realPath(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}
