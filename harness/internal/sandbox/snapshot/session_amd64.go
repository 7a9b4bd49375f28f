package snapshot

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// session implements Follower.
type session struct {
	Config
	began     time.Time // in real time
	tracer    Tracer
	pids      *os.File // see withPID
	store     *store
	caches    *regexp.Regexp
	processes map[int]*process
	report    Report
}

// process is a process of a worker's first start.
type process struct {
	pid    int
	worker string
	// position identifies it in each run, such as "web/0" for the first child of the worker web. So no two processes of a
	// run get the same image.
	position     string
	forks, execs int
	// isNew is true from its fork or exec until its first system call.
	isNew bool
	// origin is what a forked process has inherited. It is zero after an exec.
	origin origin

	recording *recording
	// image is the one that it has given or got, as long as its children may have theirs. draws counts the calls of
	// getrandom(2) since then.
	image *image
	draws int
}

// origin identifies the memory of a forked process: the image of its parent, and the random numbers that this has drawn since.
type origin struct {
	Image string
	Draws int
}

func (p *process) imageName() string { return fmt.Sprint(p.position, "#", p.execs) }

// Follow begins a session. pids is the socket of ServePIDs, which the session closes.
func Follow(config Config, tracer Tracer, pids *os.File) (Follower, error) {
	images, err := openStore(config.Images, config.Records)
	if err != nil {
		return nil, err
	}
	return &session{
		Config: config, began: time.Now(), tracer: tracer, pids: pids, store: images, processes: map[int]*process{},
		caches: regexp.MustCompile(config.Caches),
	}, nil
}

func (s *session) Fork(parentID int, worker string, sharesMemory bool, fork func() int) {
	child, parent := &process{worker: worker, position: worker}, s.processes[parentID]
	if parent != nil {
		child.worker, child.position = parent.worker, fmt.Sprint(parent.position, "/", parent.forks)
	}
	create := func() { child.pid = fork() }
	if wanted := s.store.PIDs[child.position]; s.Records || wanted == 0 {
		create()
	} else if err := withPID(s.pids, wanted, create); err != nil {
		s.refuse(child, err)
	}
	if child.pid == 0 || child.position == "" {
		return
	}
	s.processes[child.pid] = child
	if s.Records {
		s.store.PIDs[child.position] = innerID(child.pid)
	}
	if parent == nil {
		return
	}
	parent.forks++
	if parent.image != nil && !sharesMemory {
		child.origin = origin{parent.imageName(), parent.draws}
		child.isNew = s.Records || s.store.Images[child.imageName()] != nil
	}
}

// interpreters matches the names of the programs whose processes are known to survive a restore.
var interpreters = regexp.MustCompile(`^(node(js)?|python[\d.]*)$`)

func (s *session) Exec(pid int) {
	p := s.processes[pid]
	if p == nil {
		return
	}
	*p = process{pid: pid, worker: p.worker, position: p.position, forks: p.forks, execs: p.execs + 1}
	p.isNew = s.Records && interpreters.MatchString(filepath.Base(linkOf(pid, "exe"))) || s.store.Images[p.imageName()] != nil
}

func (s *session) Exit(pid int) { delete(s.processes, pid) }

func (s *session) Follows(pid int) bool {
	p := s.processes[pid]
	if p == nil {
		return false
	}
	mayForkFromImage := s.Records && p.image != nil
	return p.isNew || p.recording != nil || mayForkFromImage
}

func (s *session) IsRecording(pid int) bool {
	return s.processes[pid] != nil && s.processes[pid].recording != nil
}

func (s *session) Enter(pid, tid int) (restored *Restored, mustCapture bool) {
	p := s.processes[pid]
	if p.isNew {
		p.isNew = false
		if !s.Records {
			return s.begin(p), false
		}
		p.recording = s.record(p)
	}
	call := callOf(tid)
	if p.recording != nil {
		return nil, !p.recording.allows(call)
	}
	if p.image != nil && s.readsOutside(call) {
		p.image = nil
	}
	return nil, false
}

func (s *session) Leave(pid, tid int) {
	switch p, call := s.processes[pid], callOf(tid); {
	case p.recording != nil:
		p.recording.leave(call)
	case p.image != nil && call.number == unix.SYS_GETRANDOM && call.result > 0:
		p.image.Draws = append(p.image.Draws, call.bytes(0, int(call.result)))
		p.draws++
	}
}

func (s *session) Signal(pid int) {
	if p := s.processes[pid]; p != nil {
		p.recording, p.image, p.isNew = nil, nil, false
	}
}

// Draw repeats the random numbers of a restored process until its last restored child is forked. Otherwise that child would
// have other values than its parent, and than a child that replaces it.
func (s *session) Draw(pid, length int) []byte {
	p := s.processes[pid]
	if s.Records || p == nil || p.image == nil {
		return nil
	}
	if p.draws == len(p.image.Draws) || len(p.image.Draws[p.draws]) != length {
		p.image = nil
		return nil
	}
	p.draws++
	return p.image.Draws[p.draws-1]
}

// minStart is the CPU time from which a start gets an image. A restore takes about a tenth of that.
const minStart = 60 * time.Millisecond

func (s *session) Capture(pid int, freeze func() []int) {
	p := s.processes[pid]
	r := p.recording
	if cpuTime(pid)-r.beganCPU >= minStart {
		made, err := r.capture(freeze())
		if err != nil {
			s.refuse(p, err)
		} else {
			p.image, s.store.Images[p.imageName()] = made, made
			s.note(p)
		}
	}
	p.recording = nil
}

// maxDrift is how far the virtual time of a start may be from the recorded one. Runs differ by the nanoseconds that each
// reading of the clock takes.
const maxDrift = 10 * time.Millisecond

// begin replaces a new process by its image, if that still fits.
func (s *session) begin(p *process) *Restored {
	saved := s.store.Images[p.imageName()]
	var err error
	switch {
	case saved.Key != s.keyOf(p):
		err = errors.New("its arguments, variables or date differ between runs")
	case saved.Origin != p.origin:
		err = errors.New("its parent differs between runs")
	case (s.tracer.Elapsed() - saved.Began).Abs() > maxDrift:
		err = errors.New("the time of its start differs between runs")
	default:
		err = errors.Join(saved.Files.check(s.viewOf(p.pid)), saved.checkRoom(p.pid))
	}
	if err != nil {
		s.refuse(p, err)
		return nil
	}
	threads, err := s.restore(p.pid, saved)
	if err != nil {
		s.report.Damage = fmt.Sprintf("%s could not be restored: %v", p.worker, err)
		_ = unix.Kill(p.pid, unix.SIGKILL)
		return &Restored{}
	}
	p.image = saved
	s.note(p)
	return &Restored{Threads: threads, At: saved.Ended}
}

// keyOf returns a checksum of what a new process has been given.
func (s *session) keyOf(p *process) [sha256.Size]byte {
	parts := []string{s.Date.UTC().String(), linkOf(p.pid, "exe"), linkOf(p.pid, "cwd"),
		readProc(p.pid, "cmdline"), readProc(p.pid, "environ")}
	status := readProc(p.pid, "status")
	for _, name := range []string{"Uid", "Gid", "Umask", "SigBlk", "SigIgn"} {
		parts = append(parts, valueIn(status, name))
	}
	for _, each := range descriptorsOf(p.pid) {
		parts = append(parts, fmt.Sprint(each.fd, each.kind, each.flags))
	}
	return sha256.Sum256(fmt.Appendf(nil, "%q", parts))
}

func (s *session) note(p *process) {
	if !slices.Contains(s.report.Workers, p.worker) {
		s.report.Workers = append(s.report.Workers, p.worker)
	}
}

func (s *session) refuse(p *process, why error) {
	first, _, _ := strings.Cut(why.Error(), "\n")
	s.report.Refusals = append(s.report.Refusals, p.worker+": "+first)
}

func (s *session) Close() Report {
	if err := errors.Join(s.store.close(), s.pids.Close()); err != nil {
		s.report.Damage = err.Error()
	}
	return s.report
}
