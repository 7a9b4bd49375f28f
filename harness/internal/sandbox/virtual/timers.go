package virtual

import (
	"encoding/binary"
	"maps"
	"unsafe"

	"golang.org/x/sys/unix"
)

// timer is a deadline: that of a thread's wait, or of a process's alarm(2), timer_create(2) or timerfd_create(2). Its
// times are monotonic, in nanoseconds.
type timer struct {
	owner         *process
	setBy         *thread
	armed         bool
	set, deadline int64
	period        int64  // 0 if it expires once
	order         uint64 // of two with the same deadline, the one that was set first expires first
	clockID       uint64 // of a process's timer
	fire          func(expirations int64)
}

// timerID identifies a timer of a process, by the system call that sets it.
type timerID struct {
	call uint64
	id   int32
}

var alarmID = timerID{call: unix.SYS_SETITIMER}

// start arms a timer whose deadline is set.
func (tr *tracer) start(ti *timer, owner *thread, fire func(expirations int64)) {
	tr.timersSet++
	ti.setBy = owner
	ti.owner, ti.armed, ti.set, ti.order, ti.fire = owner.process, true, tr.page.monotonic.Load(), tr.timersSet, fire
}

// expire fires a timer that is due. A periodic timer that missed several periods fires only once.
func (ti *timer) expire(now int64) {
	ti.countWake()
	expirations := int64(1)
	if ti.armed = ti.period > 0; ti.armed {
		expirations += (now - ti.deadline) / ti.period
		ti.set, ti.deadline = now, ti.deadline+expirations*ti.period
	}
	ti.owner.wakes++
	if ti.owner.role == Server {
		ti.owner.serversIdle = false
	}
	ti.owner.lastBusy = ti.setBy
	ti.fire(expirations)
}

// left is the time until a timer expires, or 0 if it is not armed.
func (t *thread) left(ti *timer) int64 {
	if !ti.armed {
		return 0
	}
	return max(micros, ti.deadline-t.page.monotonic.Load())
}

// arm sets a timer to expire after value nanoseconds, or at the time value if absolute is true. A value of 0 disarms
// the timer.
func (t *thread) arm(ti *timer, value, period int64, absolute bool) {
	t.start(ti, t, ti.fire)
	if ti.armed, ti.period, ti.deadline = value > 0, period, ti.set+value; absolute {
		ti.deadline = value - t.origin(ti.clockID)
	}
}

// setTimer emulates a call such as setitimer(2), given the addresses of the new and old settings. It returns false if
// the new setting is invalid, so that the kernel handles the call and reports the error.
func (t *thread) setTimer(r *registers, ti *timer, setting, old uint64, unit int64, absolute bool) bool {
	period, validPeriod := t.readTime(setting, unit)
	value, validValue := t.readTime(setting+16, unit)
	if !validPeriod || !validValue {
		return false
	}
	t.getTimer(r, ti, old, unit)
	t.arm(ti, value, period, absolute)
	return true
}

func (t *thread) getTimer(r *registers, ti *timer, address uint64, unit int64) {
	t.writeTimes(address, unit, ti.period, t.left(ti))
	r.answer(0)
}

// enterTimerCall emulates a trapped alarm, interval timer, POSIX timer or timerfd system call on the virtual clock. The
// kernel creates and deletes these timers, but never arms them. CPU-time timers are left to the kernel.
func (t *thread) enterTimerCall(r *registers) {
	first, second, third := *r.argument(0), *r.argument(1), *r.argument(2)
	posixID := timerID{unix.SYS_TIMER_SETTIME, int32(first)}
	switch number := r.number(); {
	case number == sysAlarm:
		r.answer((t.left(t.alarmTimer()) + 1e9 - 1) / 1e9)
		t.arm(t.alarmTimer(), int64(uint32(first))*1e9, 0, false)
	case number == unix.SYS_SETITIMER && int32(first) == unix.ITIMER_REAL:
		t.setTimer(r, t.alarmTimer(), second, third, micros, false)
	case number == unix.SYS_GETITIMER && int32(first) == unix.ITIMER_REAL:
		t.getTimer(r, t.alarmTimer(), second, micros)

	case number == unix.SYS_TIMER_CREATE && isVirtual(first):
		t.createPosixTimer(first, second, third)
	case number == unix.SYS_TIMER_SETTIME && t.timers[posixID] != nil:
		t.setTimer(r, t.timers[posixID], third, *r.argument(3), nanos, second&unix.TIMER_ABSTIME != 0)
	case number == unix.SYS_TIMER_GETTIME && t.timers[posixID] != nil:
		t.getTimer(r, t.timers[posixID], second, nanos)
	case number == unix.SYS_TIMER_DELETE:
		delete(t.timers, posixID)

	case number == unix.SYS_TIMERFD_CREATE: // its descriptor may be that of an earlier one
		t.atExit = func(r *registers) { delete(t.timers, timerID{unix.SYS_TIMERFD_SETTIME, int32(r.result())}) }
	case number == unix.SYS_TIMERFD_SETTIME && t.setTicks(first, 0):
		t.setTimer(r, t.fileTimer(first), third, *r.argument(3), nanos, second&unix.TFD_TIMER_ABSTIME != 0)
	case number == unix.SYS_TIMERFD_GETTIME && t.timers[timerID{unix.SYS_TIMERFD_SETTIME, int32(first)}] != nil:
		t.getTimer(r, t.fileTimer(first), second, nanos)
	}
}

// dropTimersAtExec deletes the timers that execve(2) does not keep.
func (t *thread) dropTimersAtExec() {
	maps.DeleteFunc(t.timers, func(id timerID, _ *timer) bool { return id.call == unix.SYS_TIMER_SETTIME })
}

func (t *thread) alarmTimer() *timer {
	if t.timers[alarmID] == nil {
		t.timers[alarmID] = &timer{fire: func(int64) { _ = unix.Kill(t.pid, unix.SIGALRM) }}
	}
	return t.timers[alarmID]
}

// signalEvent is the kernel's sigevent: see sigevent(3type).
type signalEvent struct {
	Value          uint64
	Signal, Notify int32
	Thread         int32
	_              [44]byte
}

// Values of signalEvent.Notify.
const notifyNobody, notifyThread = 1, 4

// timerSignal is the kernel's siginfo, as a timer sends it: see sigaction(2).
type timerSignal struct {
	signal, _, code, _ int32
	id, overrun        int32
	value              uint64
	_                  [96]byte
}

// createPosixTimer handles a trapped timer_create(2). If the call succeeds, it registers a virtual timer that sends the
// requested signal.
func (t *thread) createPosixTimer(clockID, eventAt, idAt uint64) {
	t.atExit = func(r *registers) {
		var id [4]byte
		if r.result() != 0 || !t.read(idAt, id[:]) {
			return
		}
		const sentByTimer = -2 // SI_TIMER
		info := timerSignal{code: sentByTimer, id: int32(binary.NativeEndian.Uint32(id[:]))}
		event := signalEvent{Value: uint64(info.id), Signal: int32(unix.SIGALRM)}
		if data := encode(event); t.read(eventAt, data) {
			_, _ = binary.Decode(data, binary.NativeEndian, &event)
		}
		info.signal, info.value = event.Signal, event.Value
		t.timers[timerID{unix.SYS_TIMER_SETTIME, info.id}] = &timer{clockID: clockID, fire: func(expirations int64) {
			info.overrun = int32(expirations - 1)
			t.queueSignal(event, &info)
		}}
	}
}

func (p *process) queueSignal(event signalEvent, info *timerSignal) {
	switch event.Notify {
	case notifyNobody:
	case notifyThread:
		for _, t := range p.threads { // the program knows its threads by the ids of its own PID namespace
			if t.process == p && field(readProc("%d/status", t.tid), "NSpid") == int(event.Thread) {
				_, _, _ = unix.RawSyscall6(unix.SYS_RT_TGSIGQUEUEINFO, uintptr(p.pid), uintptr(t.tid),
					uintptr(event.Signal), uintptr(unsafe.Pointer(info)), 0, 0)
			}
		}
	default:
		_, _, _ = unix.RawSyscall(unix.SYS_RT_SIGQUEUEINFO, uintptr(p.pid), uintptr(event.Signal),
			uintptr(unsafe.Pointer(info)))
	}
}

// fileTimer returns the timer of a descriptor from timerfd_create(2).
func (t *thread) fileTimer(fd uint64) *timer {
	id := timerID{unix.SYS_TIMERFD_SETTIME, int32(fd)}
	if t.timers[id] == nil {
		describe := func(name string) int { return field(readProc("%d/fdinfo/%d", t.pid, id.id), name) }
		t.timers[id] = &timer{clockID: uint64(describe("clockid")), fire: func(expirations int64) {
			if !t.setTicks(fd, uint64(describe("ticks"))+uint64(expirations)) {
				delete(t.timers, id) // the program has closed it
			}
		}}
	}
	return t.timers[id]
}

// setTicks sets the expiration count of a timerfd. It returns false if fd is not a timerfd.
func (t *thread) setTicks(fd, ticks uint64) bool {
	const setTicks = 0x40085400 // TFD_IOC_SET_TICKS
	file := t.borrow(fd)
	defer unix.Close(file)
	if unix.TimerfdSettime(file, 0, &unix.ItimerSpec{}, nil) != nil {
		return false
	}
	if ticks > 0 {
		_, _, errno := unix.RawSyscall(unix.SYS_IOCTL, uintptr(file), setTicks, uintptr(unsafe.Pointer(&ticks)))
		if errno != 0 {
			t.reportUnsupported("uses a timerfd, and this kernel lacks CONFIG_CHECKPOINT_RESTORE")
		}
	}
	return true
}
