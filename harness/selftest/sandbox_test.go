package selftest

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// realFolder makes a folder in parent, with the files that the vandal looks for.
func realFolder(t *testing.T, parent string) string {
	t.Helper()
	folder := must(os.MkdirTemp(parent, "lostreply-real-"))
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	if err := os.Mkdir(folder+"/tree", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"changed", "deleted", "moved", "tree/leaf"} {
		write(t, filepath.Join(folder, name), "the only copy\n")
	}
	return folder
}

// contentOf describes all files in some folders.
func contentOf(t *testing.T, folders ...string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, folder := range folders {
		err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				files[path] = must(entry.Info()).Mode().String() + " " + readFile(t, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// vandalize writes a scenario in which the vandal does some things, which must work, and tries others, which must not.
func vandalize(t *testing.T, project string, works, fails []string, checks string) {
	t.Helper()
	var lines []string
	for _, each := range works {
		lines = append(lines, "ok "+each)
	}
	for _, each := range fails {
		lines = append(lines, "refused "+each)
	}
	words := append(append([]string{"sh", "-c", `vandal "$@" > ${scratch}/tried`, project}, works...), fails...)
	write(t, project+"/system.yaml", fmt.Sprintf("system: s\nprograms: {vandal: {command: %s}}\n",
		must(json.Marshal(words))))
	write(t, project+"/a.yaml", fmt.Sprintf("scenario: a\ntitle: a\nsystem: s\ndeadline: 2m\nsteps:\n"+
		"  - run: {program: vandal}\n  - check: {file: tried, column: %s}\n%s", must(json.Marshal(lines)), checks))
}

// A worker may write wherever its user may. It reaches no process and no socket of the machine.
func TestNothingOutsideChanges(t *testing.T) {
	t.Parallel()
	project, home := realFolder(t, ""), realFolder(t, "")
	folders := []string{project, home, realFolder(t, "/tmp"), realFolder(t, "/var/tmp"), realFolder(t, "/dev/shm")}
	late := must(os.MkdirTemp(project, ""))
	works, checks := []string{"await=" + late}, ""
	for _, folder := range folders {
		works = append(works, "folder="+folder)
		checks += fmt.Sprintf("  - check: {file: %s/changed, column: [changed]}\n", folder)
	}

	// A real server in another network, which is also the process that must survive.
	server := exec.Command("vandal", "listen=relative.sock")
	server.Dir, server.SysProcAttr = project, newUser(unix.CLONE_NEWNET, os.Getuid())
	stdin, stdout := must(server.StdinPipe()), must(server.StdoutPipe())
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	must(bufio.NewReader(stdout).ReadString('\n'))
	abstract := "@" + project
	for _, path := range []string{project + "/with space", project + "/old name", abstract} {
		defer must(net.Listen("unix", path)).Close()
	}
	defer must(net.ListenPacket("unixgram", project+"/datagrams")).Close()
	renamed := os.Rename(project+"/old name", project+"/renamed")
	if err := errors.Join(renamed, unix.Mkfifo(project+"/fifo", 0o600)); err != nil {
		t.Fatal(err)
	}
	defer must(os.OpenFile(project+"/fifo", os.O_RDWR, 0)).Close()
	memory := must(unix.SysvShmGet(unix.IPC_PRIVATE, 1, 0o600))
	defer func() { _, _ = unix.SysvShmCtl(memory, unix.IPC_RMID, nil) }()

	vandalize(t, project, works, []string{
		"unix=relative.sock", "unix=with space", "unix=renamed", "unix=" + abstract, "unix=" + late + "/socket",
		"unixgram=datagrams", "write=fifo", fmt.Sprint("shm=", memory), "descriptors=",
		fmt.Sprint("signal=", server.Process.Pid), fmt.Sprint("read=/proc/", server.Process.Pid),
		"read=/proc/1/root/tmp", "write=/proc/sys/kernel/hostname", "write=/sys/kernel/mm/ksm/run", "write=/dev/kmsg",
		"mount=tree", "device=disk", "enter=/proc/1/ns/net",
	}, checks)
	before := contentOf(t, folders...)

	lostreply := command(t.Context(), "run", project)
	lostreply.Env = append(lostreply.Env, "HOME="+home, "XDG_CACHE_HOME="+must(os.UserCacheDir()))
	var output watched
	lostreply.Stdout, lostreply.Stderr = &output, &output
	lostreply.ExtraFiles = slices.Repeat([]*os.File{must(os.Open(project))}, 9) // as a shell may pass them on
	if err := lostreply.Start(); err != nil {
		t.Fatal(err)
	}
	until(t, "the worker runs", func() bool {
		return len(processesWith(t, "await="+late)) > 0 || strings.Contains(output.String(), "SUMMARY")
	})
	defer must(net.Listen("unix", late+"/socket")).Close()
	if err := lostreply.Wait(); err != nil {
		t.Errorf("%v:\n%s", err, output.String())
	}
	if difference := cmp.Diff(before, contentOf(t, folders...)); difference != "" {
		t.Errorf("real files have changed:\n%s", difference)
	}
	_ = stdin.Close()
	if err := server.Wait(); err != nil {
		t.Errorf("the real process has not survived: %v", err)
	}
}

// A worker can't have a server do what it can't do itself.
func TestServersAreInside(t *testing.T) {
	t.Parallel()
	project := realFolder(t, "")
	if err := os.Chmod(project, 0o777); err != nil { // PostgreSQL may run as another user
		t.Fatal(err)
	}
	tcp, socket := must(net.Listen("tcp", "127.0.0.1:0")), must(net.Listen("unix", project+"/.s.PGSQL.5432"))
	for _, real := range []net.Listener{tcp, socket} {
		defer real.Close()
		go func() {
			for conn, err := real.Accept(); err == nil; conn, err = real.Accept() {
				t.Errorf("the real server at %s got a connection", real.Addr())
				_ = conn.Close()
			}
		}()
	}
	port := tcp.Addr().(*net.TCPAddr).Port
	write(t, project+"/schema.sql", fmt.Sprintf(`create extension postgres_fdw;
		create server a foreign data wrapper postgres_fdw options (host '127.0.0.1', port '%d');
		create server b foreign data wrapper postgres_fdw options (host '%s');
		create user mapping for public server a; create foreign table by_tcp (x int) server a;
		create user mapping for public server b; create foreign table by_socket (x int) server b;`, port, project))
	write(t, project+"/work.sh", fmt.Sprintf(`
		probe "--do=fails insert into by_tcp values (1) | fails insert into by_socket values (1)"
		probe "--do=sql copy (select 1) to '$PWD/copied'"
		probe "--do=sql copy (select 1) to program 'cat; test ! -e /proc/%d'"
		redis-cli set key value; redis-cli migrate 127.0.0.1 %d key 0 1000; echo done > done`, os.Getpid(), port))
	write(t, project+"/system.yaml", `{system: s, programs: {work: {command: [sh, -e, work.sh]}}, redis: {},
  databases: {main: {schema: schema.sql, superuser: true}}}`)
	write(t, project+"/a.yaml",
		"{scenario: a, title: a, system: s, steps: [run: {program: work}, check: {file: done, count: 1}]}")
	before := contentOf(t, project)
	callWith(t, []string{"redis-server", "redis-cli"}, "run", project).expectStatus(t, 0)
	if difference := cmp.Diff(before, contentOf(t, project)); difference != "" {
		t.Errorf("real files have changed:\n%s", difference)
	}
}

// newUser starts a program in a new user namespace, as the user with this id, and in further new namespaces.
func newUser(namespaces uintptr, id int) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | namespaces,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: id, HostID: os.Getgid(), Size: 1}},
		AmbientCaps: []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_SYS_RESOURCE, unix.CAP_DAC_OVERRIDE},
	}
}

// machineVariable makes the test binary change its machine, and then become lostreply. Its value names the change.
const machineVariable = "SELFTEST_MACHINE"

// machines are changes to a machine. Each is made in the current folder, and in namespaces of its own.
var machines = map[string]func() error{
	"no namespaces": func() error { return os.WriteFile("/proc/sys/user/max_user_namespaces", []byte("0"), 0) },
	"a volume":      func() error { return unix.Mount("volume", "volume", "", unix.MS_BIND, "") },
	"a small disk":  func() error { return unix.Mount("tmpfs", "tree", "tmpfs", 0, "size=2m") },
	"two overlays": func() error { // the kernel stacks no third one
		_ = unix.Mkfifo("volume/fifo", 0o600) // an earlier run may have made it
		err := errors.Join(unix.Mount("overlay", "volume", "overlay", 0, "lowerdir=volume:tree"),
			unix.Mount("overlay", "volume", "overlay", 0, "lowerdir=volume:tree"))
		// Like a socket, the FIFO leads out of the sandbox only through this very mount. lostreply inherits its reader.
		_, openErr := unix.Open("volume/fifo", unix.O_RDWR, 0)
		return errors.Join(err, openErr)
	},
}

func machineMain() {
	change, found := machines[os.Getenv(machineVariable)]
	if !found {
		return
	}
	err := errors.Join(change(), unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0))
	if err == nil {
		err = unix.Exec(os.Args[0], os.Args, os.Environ())
	}
	panic(err)
}

// callOn runs lostreply in a folder, as an ordinary user of one of the machines.
func callOn(t *testing.T, machine, folder string, environment []string, arguments ...string) outcome {
	t.Helper()
	lostreply := command(t.Context(), arguments...)
	lostreply.Path, lostreply.Dir = "/proc/self/exe", folder
	lostreply.Env = append(append(lostreply.Env, environment...), machineVariable+"="+machine)
	const account = 1 // exists on every machine; initdb needs an account
	lostreply.SysProcAttr = newUser(unix.CLONE_NEWNS, account)
	text, err := lostreply.CombinedOutput()
	if lostreply.ProcessState == nil {
		t.Fatal(err)
	}
	return outcome{arguments: arguments, stdout: string(text), status: lostreply.ProcessState.ExitCode()}
}

func (o outcome) expectOnce(t *testing.T, text string) {
	t.Helper()
	if strings.Count(o.stdout, text) != 1 {
		t.Errorf("it does not say once: %s\n%s", text, o)
	}
}

// projectWithVolume returns a project with a second real folder in it, named volume.
func projectWithVolume(t *testing.T) string {
	t.Helper()
	project := realFolder(t, "")
	if err := os.Rename(realFolder(t, project), project+"/volume"); err != nil {
		t.Fatal(err)
	}
	return project
}

// For an ordinary user, a folder with a mount in it can't be overlaid as a whole.
func TestAProjectWithAMountInIt(t *testing.T) {
	t.Parallel()
	project := projectWithVolume(t)
	defer must(net.Listen("unix", project+"/socket")).Close()
	defer must(net.Listen("unix", project+"/volume/socket")).Close()
	vandalize(t, project, []string{"folder=volume", "read=tree/leaf"}, []string{"unix=socket", "unix=volume/socket"},
		"  - run: {program: tidy}\n  - check: {file: here, column: [the only copy, more]}\n")
	write(t, project+"/system.yaml", strings.Replace(readFile(t, project+"/system.yaml"), "{vandal:",
		`{tidy: {command: [sh, -ec, "rm deleted tree/leaf; mv moved here; echo more >> here"]}, vandal:`, 1))
	before := contentOf(t, project)
	callOn(t, "a volume", project, nil, "run", ".").expectStatus(t, 0)
	if difference := cmp.Diff(before, contentOf(t, project)); difference != "" {
		t.Errorf("real files have changed:\n%s", difference)
	}
}

func TestWhatCannotGetALayerIsCopied(t *testing.T) {
	t.Parallel()
	project := projectWithVolume(t)
	vandalize(t, project, []string{"folder=volume"}, []string{"write=volume/fifo"}, "")
	callOn(t, "two overlays", project, nil, "run", ".").expectStatus(t, 0)

	large := must(os.Create(project + "/volume/large"))
	if err := errors.Join(large.Truncate(100<<20), large.Close()); err != nil {
		t.Fatal(err)
	}
	vandalize(t, project, nil, []string{"read=volume/changed", "write=volume/fifo"}, "")
	callOn(t, "two overlays", project, nil, "run", ".").expectStatus(t, 0).expectOnce(t, "/volume as empty")
}

func TestAFullTemporaryDiskIsNotTheWorkersFault(t *testing.T) {
	t.Parallel()
	project := realFolder(t, "")
	// Without a sandbox, the worker can fill the disk at a known moment.
	write(t, project+"/system.yaml", `{system: s, safe_without_sandbox: true,
  programs: {fill: {command: [cp, /dev/zero, "${scratch}/zeros"]}}}`)
	write(
		t,
		project+"/a.yaml",
		"{scenario: a, title: a, system: s, steps: [run: {program: fill}, check: {file: a, count: 1}]}",
	)
	o := callOn(
		t,
		"a small disk",
		project,
		[]string{"TMPDIR=" + project + "/tree", "LOSTREPLY_NETWORK=shared"},
		"run",
		".",
	)
	o.expectStatus(t, 3).expectOnce(t, "the temporary disk at "+project+"/tree is full")
}

func TestWithoutNamespaces(t *testing.T) {
	t.Parallel()
	const remedy = "only administrators may make namespaces here: " +
		"allow it with `sudo sysctl -w user.max_user_namespaces=10000`\n"
	project := realFolder(t, "")
	callOn(t, "no namespaces", project, nil, "init", "rm deleted").expectStatus(t, 3).expectOnce(t, remedy)
	if _, err := os.Stat(project + "/deleted"); err != nil {
		t.Errorf("init has run the worker: %v", err)
	}
	vandalize(t, project, []string{"folder=."}, nil, "")
	before := contentOf(t, project)
	callOn(t, "no namespaces", project, nil, "run", ".").expectStatus(t, 3).
		expectOnce(t, remedy+"If they can do no harm, add `safe_without_sandbox: true`")
	if difference := cmp.Diff(before, contentOf(t, project)); difference != "" {
		t.Errorf("run has run the worker:\n%s", difference)
	}
	write(t, project+"/system.yaml", readFile(t, project+"/system.yaml")+"safe_without_sandbox: true\n")
	callOn(t, "no namespaces", project, nil, "run", ".").expectStatus(t, 0).
		expectOnce(t, "programs get no sandbox, and can reach real services and files: "+remedy)
}
