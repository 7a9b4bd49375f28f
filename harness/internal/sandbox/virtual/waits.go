package virtual

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// The timeout units of system calls, in nanoseconds: millis for an int argument, micros for a timeval, and nanos for a
// timespec.
const millis, micros, nanos = 1e6, 1e3, 1

// never is the duration from which a timeout counts as infinite.
const never = int64(100 * 365 * 24 * time.Hour)

// waitCall describes a system call that waits with a timeout.
type waitCall struct {
	timeout int // which argument that is
	unit    int64
	left    int        // which argument gets the time that is left, or -1
	result  unix.Errno // what a timeout returns
}

var waitCalls = map[uint64]waitCall{
	sysEpollWait:             {3, millis, -1, 0},
	unix.SYS_EPOLL_PWAIT:     {3, millis, -1, 0},
	unix.SYS_EPOLL_PWAIT2:    {3, nanos, -1, 0},
	sysPoll:                  {2, millis, -1, 0},
	unix.SYS_PPOLL:           {2, nanos, 2, 0},
	sysSelect:                {4, micros, 4, 0},
	unix.SYS_PSELECT6:        {4, nanos, 4, 0},
	unix.SYS_NANOSLEEP:       {0, nanos, 1, 0},
	unix.SYS_CLOCK_NANOSLEEP: {2, nanos, 3, 0},
	unix.SYS_FUTEX:           {3, nanos, -1, unix.ETIMEDOUT},
	unix.SYS_RT_SIGTIMEDWAIT: {2, nanos, -1, unix.EAGAIN},
	unix.SYS_SEMTIMEDOP:      {3, nanos, -1, unix.EAGAIN},
	unix.SYS_MQ_TIMEDSEND:    {4, nanos, -1, unix.ETIMEDOUT},
	unix.SYS_MQ_TIMEDRECEIVE: {4, nanos, -1, unix.ETIMEDOUT},
	unix.SYS_IO_GETEVENTS:    {4, nanos, -1, 0},
	unix.SYS_IO_PGETEVENTS:   {4, nanos, -1, 0},
}

// wait is a thread's wait in a system call.
type wait struct {
	timer
	call     registers // as the program has set them
	absolute bool      // the program gave a deadline, and not a length
	switches int       // of a wait for a socket: see findSocketWait
}

// enter handles a system call that the seccomp filter has trapped, before the kernel executes it.
func (t *thread) enter(r *registers) {
	t.wait, t.atInterrupt, t.atCommit = nil, nil, false
	first, second := *r.argument(0), *r.argument(1)
	switch number := r.number(); number {
	case unix.SYS_CLOCK_GETTIME:
		t.writeTimes(second, nanos, t.now(first))
		r.answer(0)
	case unix.SYS_GETTIMEOFDAY:
		t.writeTimes(first, micros, t.now(unix.CLOCK_REALTIME))
		r.answer(0)
	case sysTime:
		seconds := t.now(unix.CLOCK_REALTIME) / 1e9
		t.writeWords(first, uint64(seconds))
		r.answer(seconds)
	case unix.SYS_SETSOCKOPT:
		t.setSocketTimeout(r)
	case unix.SYS_GETSOCKOPT:
		t.getSocketTimeout(r)
	case unix.SYS_FCNTL:
		t.enterLock(r)
	case unix.SYS_GETRANDOM:
		t.enterRandom(r)
	case unix.SYS_FCHMOD:
		t.enterTouch(r)
	case unix.SYS_UTIMENSAT:
		t.enterTouch(r)
		t.enterSetTimes(r)
	case unix.SYS_RECVMMSG:
		t.reportUnsupported("gives recvmmsg a timeout")
	case unix.SYS_RESTART_SYSCALL:
		if w := t.interrupted; w != nil && w.isResumedBy(r) {
			r.setNumber(w.call.number())
			t.beginWait(r, w)
		}
	default:
		if _, waits := waitCalls[number]; waits {
			t.enterWait(r)
		} else if !t.enterFileCall(r) && !t.enterIDCall(r) {
			t.enterTimerCall(r)
		}
	}
}

// isResumedBy reports whether the restart_syscall(2) with registers r resumes w. It may not, because w is stale if a
// signal handler ended that wait.
func (w *wait) isResumedBy(r *registers) bool {
	for n := range 6 {
		if *r.argument(n) != *w.call.argument(n) {
			return false
		}
	}
	return r.instruction() == w.call.instruction()
}

func (t *thread) enterWait(r *registers) {
	call, second := waitCalls[r.number()], *r.argument(1)
	timeout := *r.argument(call.timeout)
	value, valid := int64(int32(timeout))*millis, true
	if call.unit != millis {
		value, valid = t.readTime(timeout, call.unit)
	}
	w, clockID := &wait{call: *r}, uint64(unix.CLOCK_MONOTONIC)
	switch r.number() {
	case unix.SYS_CLOCK_NANOSLEEP:
		clockID, w.absolute = *r.argument(0), second&unix.TIMER_ABSTIME != 0
	case unix.SYS_MQ_TIMEDSEND, unix.SYS_MQ_TIMEDRECEIVE:
		clockID, w.absolute = unix.CLOCK_REALTIME, true
	case unix.SYS_FUTEX:
		operation := second & futexOperation
		if operation != futexWait && operation != futexWaitBitset {
			t.reportUnsupported("waits for a lock with priority inheritance and a timeout")
			return
		}
		if w.absolute = operation == futexWaitBitset; second&futexRealtime != 0 {
			clockID = unix.CLOCK_REALTIME
		}
	}
	if !valid || !isVirtual(clockID) { // the kernel says what is wrong, or waits for CPU time
		return
	}
	now := t.page.monotonic.Load()
	if w.deadline = now + value; w.absolute {
		w.deadline = value - t.origin(clockID)
	}
	isQueue := r.number() == unix.SYS_MQ_TIMEDSEND || r.number() == unix.SYS_MQ_TIMEDRECEIVE
	switch {
	case w.deadline <= now && w.absolute && !isQueue: // the kernel would compare it with the real time
		r.answer(-int64(call.result))
		if t.role == Server { // MongoDB repeats such a call until the next millisecond
			t.page.monotonic.Add(longestYield)
		}
	case w.deadline > now || isQueue: // a message may be there already
		t.start(&w.timer, t, func(int64) { resume(unix.PTRACE_INTERRUPT, t.tid, 0) })
		t.beginWait(r, w)
	}
}

// longestSpin is the longest timeout that also expires in real time. Go's scheduler sleeps this briefly between
// attempts to steal a goroutine, and Abseil between attempts to take a lock. They must make progress even while the
// virtual clock stands still.
const longestSpin = int64(10 * time.Microsecond)

// beginWait lets the kernel do the call, but without a timeout. At the deadline, the tracer interrupts it.
func (t *thread) beginWait(r *registers, w *wait) {
	t.wait, t.interrupted, t.atExit, w.armed = w, nil, t.endWait, true
	// A futex is woken when there is work. Its timeout only serves timers, so it would end again and again in vain.
	mayPoll := t.role == Server && r.number() != unix.SYS_FUTEX
	switch call := waitCalls[r.number()]; {
	case !w.absolute && (mayPoll || w.deadline-w.set <= longestSpin): // it keeps its real timeout
	case r.number() == unix.SYS_NANOSLEEP || r.number() == unix.SYS_CLOCK_NANOSLEEP:
		r.setNumber(unix.SYS_PPOLL) // for no descriptor
		for n := range 4 {
			*r.argument(n) = 0
		}
	case call.unit == millis:
		*r.argument(call.timeout) = math.MaxUint64
	default:
		*r.argument(call.timeout) = 0
	}
}

// The kernel's own errors for a call that a signal has interrupted: see its include/linux/errno.h.
const firstRestart, restartBlock = 512, 516

func wasInterrupted(result int64) bool {
	return -result == int64(unix.EINTR) || -result >= firstRestart && -result <= restartBlock
}

// endWait restores the thread's registers after a wait. An interruption after the deadline becomes a timeout.
func (t *thread) endWait(r *registers) {
	w, result, now := t.wait, r.result(), t.page.monotonic.Load()
	call := waitCalls[w.call.number()]
	*r, t.wait = w.call, nil
	switch {
	case !wasInterrupted(result):
	case now < w.deadline:
		// A signal: under ptrace, even one that is ignored. With a handler, the kernel makes this EINTR. Without one,
		// it calls restart_syscall.
		result, t.interrupted = -restartBlock, w
	default:
		result = -int64(call.result)
		if r.number() == sysSelect || r.number() == unix.SYS_PSELECT6 { // no descriptor is ready
			for set := 1; set <= 3; set++ {
				t.write(*r.argument(set), make([]byte, (uint32(*r.argument(0))+63)/64*8))
			}
		}
	}
	if call.left == call.timeout || call.left >= 0 && t.interrupted != nil && !w.absolute {
		t.writeTimes(*r.argument(call.left), call.unit, max(0, w.deadline-now))
	}
	r.setResult(result)
}

// readTime reads a timeval or a timespec, as nanoseconds.
func (t *thread) readTime(address uint64, unit int64) (value int64, valid bool) {
	var data [16]byte
	valid = t.read(address, data[:])
	seconds, parts := binary.NativeEndian.Uint64(data[:]), binary.NativeEndian.Uint64(data[8:])
	const maxSeconds = 250 * 365 * 24 * 3600 // as a length or as a date, this is beyond never, and can't overflow
	valid = valid && int64(seconds) >= 0 && parts < uint64(1e9/unit)
	return int64(min(seconds, maxSeconds))*1e9 + int64(parts)*unit, valid
}

// writeTimes writes timevals or timespecs, one after the other.
func (t *thread) writeTimes(address uint64, unit int64, values ...int64) {
	var words []uint64
	for _, value := range values {
		words = append(words, uint64(value/1e9), uint64(value%1e9/unit))
	}
	t.writeWords(address, words...)
}

// socketOffset is added to SO_RCVTIMEO and SO_SNDTIMEO timeouts, so that the kernel never reaches them. Trapping every
// read and write would be slow. Instead, once all threads are blocked, the tracer finds the ones waiting on such a
// socket, and applies the timeout in virtual time.
const socketOffset = int64(10 * 365 * 24 * time.Hour)

func (t *thread) setSocketTimeout(r *registers) {
	const size = 16
	value, valid := t.readTime(*r.argument(3), micros)
	if !valid || value == 0 || value > socketOffset || uint32(*r.argument(4)) < size {
		return
	}
	socket, longer := t.borrow(*r.argument(0)), unix.NsecToTimeval(value+socketOffset)
	defer unix.Close(socket)
	if unix.SetsockoptTimeval(socket, unix.SOL_SOCKET, int(int32(*r.argument(2))), &longer) == nil {
		t.socketTimeouts[t.role] = true
		r.answer(0)
	}
}

func (t *thread) getSocketTimeout(r *registers) {
	address := *r.argument(3)
	t.atExit = func(r *registers) {
		if value, valid := t.readTime(address, micros); valid && r.result() == 0 && value > socketOffset {
			t.writeTimes(address, micros, value-socketOffset)
		}
	}
}

var (
	receiveCalls = []uint64{unix.SYS_READ, unix.SYS_READV, unix.SYS_RECVFROM, unix.SYS_RECVMSG, unix.SYS_RECVMMSG,
		unix.SYS_ACCEPT, unix.SYS_ACCEPT4}
	sendCalls = []uint64{unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG,
		unix.SYS_SENDFILE, unix.SYS_CONNECT}
)

// findSocketWait starts a virtual timer in t.wait if the thread is blocked on a socket with a timeout. A new wait
// counts from the current time, because the clock does not advance between a thread's wakeup and this check.
func (t *thread) findSocketWait() {
	if t.atExit != nil { // another kind of wait
		return
	}
	earlier := t.wait
	t.wait = nil
	var text [64]byte
	var number, fd uint64
	length := readStart(t.syscall, text[:]) // see proc_pid_syscall(5)
	if _, err := fmt.Sscan(string(text[:length]), &number, &fd); err != nil || t.stopped {
		return
	}
	option, result := unix.SO_RCVTIMEO, unix.EAGAIN
	if slices.Contains(sendCalls, number) {
		option = unix.SO_SNDTIMEO
	} else if !slices.Contains(receiveCalls, number) {
		return
	}
	if number == unix.SYS_CONNECT {
		result = unix.EINPROGRESS
	}
	socket := t.borrow(fd)
	defer unix.Close(socket)
	timeout, err := unix.GetsockoptTimeval(socket, unix.SOL_SOCKET, option)
	if err != nil || timeout.Nano() <= socketOffset {
		return
	}
	switches := field(readProc("%d/status", t.tid), "voluntary_ctxt_switches")
	if t.wait = earlier; earlier != nil && earlier.switches == switches { // it has not run since
		return
	}
	t.wait = &wait{switches: switches}
	t.wait.deadline = t.page.monotonic.Load() + timeout.Nano() - socketOffset
	t.start(&t.wait.timer, t, func(int64) {
		t.atInterrupt = func(r *registers) {
			if wasInterrupted(r.result()) {
				r.answer(-int64(result))
			}
		}
		resume(unix.PTRACE_INTERRUPT, t.tid, 0)
	})
}
