package snapshot

import (
	"errors"
	"slices"
	"time"
)

// recording is a process between its start and its first outward action.
type recording struct {
	*session
	pid      int
	made     *image
	beganCPU time.Duration

	// inherited has the descriptors that it had at its start. Whatever is behind them is outside.
	inherited []descriptor
	// looked has the paths that it has looked up, and listed the directories whose entries it has read.
	looked, listed map[string]bool

	// What /proc does not show is rebuilt by repeating the calls that have set it.
	settings       script
	threadSettings map[int]script    // by thread
	exitWords      map[uint64]uint64 // by a thread's TLS, the address that the kernel clears at its end: see clone(2)
	sockets        map[uint64]*socket
	output         []output

	// afterSuccess has what to note when the current call of a thread has succeeded.
	afterSuccess map[int]func(result int64)
}

// record begins the recording of a new process. It returns nil for one that can't have an image.
func (s *session) record(p *process) *recording {
	r := &recording{
		session: s, pid: p.pid, beganCPU: cpuTime(p.pid), inherited: descriptorsOf(p.pid),
		made:   &image{Key: s.keyOf(p), Origin: p.origin, Began: s.tracer.Elapsed()},
		looked: map[string]bool{}, listed: map[string]bool{}, threadSettings: map[int]script{},
		exitWords: map[uint64]uint64{}, sockets: map[uint64]*socket{}, afterSuccess: map[int]func(int64){},
	}
	if slices.ContainsFunc(r.inherited, descriptor.isAnonymous) { // they all have one inode, so it would seem to be its own
		return nil
	}
	return r
}

// allows reports whether a call stays inside the process, and notes what the image needs of it.
func (r *recording) allows(c systemCall) bool {
	delete(r.afterSuccess, c.tid)
	rule := inwardCalls[c.number]
	return rule != nil && rule(r, c)
}

func (r *recording) leave(c systemCall) {
	if note := r.afterSuccess[c.tid]; note != nil && c.result >= 0 {
		note(c.result)
	}
	delete(r.afterSuccess, c.tid)
}

// capture makes the image. All threads must be stopped.
func (r *recording) capture(threads []int) (*image, error) {
	made := r.made
	made.Ended, made.Finish = r.tracer.Elapsed(), slices.Clone(r.settings) // protection keys come before their use
	if err := errors.Join(r.captureThreads(threads), r.captureDescriptors()); err != nil {
		return nil, err
	}
	if err := r.captureMemory(); err != nil {
		return nil, err
	}
	var err error
	made.Files, err = guardOf(r.viewOf(r.pid), r.looked, r.listed)
	return made, err
}
