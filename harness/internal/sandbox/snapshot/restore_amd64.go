package snapshot

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// checkRoom returns an error if the IDs or the addresses of an image are not free for a new process.
func (saved *image) checkRoom(pid int) error {
	taken := errors.New("its process ID is taken")
	if innerID(pid) != saved.Threads[0].ID {
		return taken
	}
	for _, t := range saved.Threads[1:] {
		if _, err := os.Lstat(inProc(pid, fmt.Sprint("root/proc/", t.ID))); err == nil {
			return taken
		}
	}
	for _, g := range regionsIn(readProc(pid, "maps")) {
		if g.overlaps(scratch) || g.isKernels() && slices.ContainsFunc(saved.Regions, g.overlaps) {
			return errors.New("its addresses are taken")
		}
	}
	return nil
}

// restore replaces a process that is entering its first system call. It returns the threads, which are stopped.
func (s *session) restore(pid int, saved *image) ([]int, error) {
	main, blocked := puppet{Tracer: s.tracer, tid: pid}, ^uint64(1<<(unix.SIGTRAP-1))
	const anyRights = unix.PROT_READ | unix.PROT_WRITE | unix.PROT_EXEC
	const anonymous = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS | unix.MAP_FIXED_NOREPLACE
	threads := []int{pid}
	run := func(p puppet, parts ...script) error {
		_, err := p.run(slices.Concat(parts...))
		return err
	}
	suspend, resume := rseqOf(pid)
	for _, stage := range []func() error{
		func() error { return unix.PtraceGetRegs(pid, &main.base) },
		func() error { return ptrace(unix.PTRACE_SETSIGMASK, pid, unsafe.Sizeof(blocked), &blocked) },
		func() error {
			return main.step(0, newCall(unix.SYS_MMAP, scratch.Start, scratch.size(), anyRights, anonymous))
		},
		func() error { return run(main, suspend, unmapAll(pid), s.withClock(saved.Map)) },
		func() error { return writeMemory(pid, saved.Pages, s.store.content) },
		func() error { return run(main, resume, saved.Finish, saved.Threads[0].Settings) },
		func() error {
			for _, t := range saved.Threads[1:] {
				added, err := s.addThread(main, t.ID, t.ExitWord)
				if err != nil {
					return err
				}
				threads = append(threads, added.tid)
				if err := errors.Join(run(added, t.Settings), t.applyTo(added.tid)); err != nil {
					return err
				}
			}
			return nil
		},
		func() error {
			return main.step(scratch.Start+syscallInLoop, newCall(unix.SYS_MUNMAP, scratch.Start, scratch.size()))
		},
		func() error { return saved.Threads[0].applyTo(pid) },
	} {
		if err := stage(); err != nil {
			return nil, err
		}
	}
	return threads, nil
}

// rseqOf returns the calls that end and renew the registration that a forked process has inherited. The kernel writes to that
// address, so it must not know it while the memory is gone.
func rseqOf(tid int) (suspend, resume script) {
	const unregister = 1
	var own struct {
		Address               uint64
		Size, Signature, _, _ uint32
	}
	if ptrace(unix.PTRACE_GET_RSEQ_CONFIGURATION, tid, unsafe.Sizeof(own), &own) == nil && own.Address != 0 {
		suspend.add(unix.SYS_RSEQ, own.Address, uint64(own.Size), unregister, uint64(own.Signature))
		resume.add(unix.SYS_RSEQ, own.Address, uint64(own.Size), 0, uint64(own.Signature))
	}
	return suspend, resume
}

func unmapAll(pid int) (s script) {
	for _, g := range regionsIn(readProc(pid, "maps")) {
		if !g.isKernels() && !g.overlaps(scratch) {
			s.add(unix.SYS_MUNMAP, g.Start, g.size())
		}
	}
	return s
}

// withClock replaces openClock.
func (s *session) withClock(general script) (own script) {
	for _, c := range general {
		if c.Number == openClock {
			own.open(s.Clock, unix.O_RDWR)
		} else {
			own = append(own, c)
		}
	}
	return own
}

func (s *session) addThread(main puppet, id int, exitWord uint64) (added puppet, err error) {
	added = main
	steerErr := withPID(s.pids, id, func() {
		added.tid, err = main.run(script{newCall(unix.SYS_CLONE, threadFlags, 0, 0, exitWord)})
	})
	if err = errors.Join(steerErr, err); err != nil {
		return added, err
	}
	if _, isAlive := main.Await(added.tid); !isAlive {
		return added, errEnded
	}
	if innerID(added.tid) != id {
		return added, errors.New("the ID of a thread is taken")
	}
	return added, nil
}
