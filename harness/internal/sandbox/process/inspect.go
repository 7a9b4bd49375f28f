package process

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Info describes a process at one moment.
type Info struct {
	Parent int
	// State is the letter of proc_pid_stat(5), such as R for running.
	State byte
	// started is the time of its start, in clock ticks. It tells two processes with the same pid apart.
	started string
	usage   Usage
}

// Usage is a sample of the resource usage of a set of processes.
type Usage struct {
	// CPU is the CPU time used so far, including that of exited children.
	CPU time.Duration
	// Memory is the resident set size, in bytes.
	Memory int64
	// IsWorking is true if a thread runs, or waits for a CPU.
	IsWorking bool
}

// Add adds other to u.
func (u *Usage) Add(other Usage) {
	u.CPU, u.Memory, u.IsWorking = u.CPU+other.CPU, u.Memory+other.Memory, u.IsWorking || other.IsWorking
}

// Usage returns the combined resource usage of the worker's processes.
func (g *Group) Usage() (sum Usage) {
	for _, pid := range g.Members() {
		info, _ := Inspect(pid)
		info.usage.IsWorking = anyThreadIn('R', pid)
		sum.Add(info.usage)
	}
	return sum
}

// clockTick is the unit of times in /proc. It is the same on all machines that Go runs on: see USER_HZ in time(7).
const clockTick = 10 * time.Millisecond

// isDead reports whether a process or thread in this state can't run any more: it is a zombie, or is being removed.
func isDead(state byte) bool { return state == 'Z' || state == 'X' || state == 'x' }

// Inspect describes a process. It returns false if there is no such process.
func Inspect(pid int) (info Info, found bool) { return readStat(fmt.Sprintf("/proc/%d/stat", pid)) }

// readStat reads the stat file of a process or thread: proc_pid_stat(5).
func readStat(path string) (info Info, found bool) {
	text, err := os.ReadFile(path)
	if err != nil {
		return Info{}, false
	}
	// The program's name comes before the fields in parentheses, and may have parentheses itself.
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	field := func(number int) int64 { // as the manual numbers them
		value, _ := strconv.ParseInt(fields[number-3], 10, 64)
		return value
	}
	usage := Usage{
		CPU:    time.Duration(field(14)+field(15)+field(16)+field(17)) * clockTick,
		Memory: field(24) * int64(os.Getpagesize()),
	}
	return Info{Parent: int(field(4)), State: fields[0][0], started: fields[19], usage: usage}, true
}

// OwnPID returns the id that a process has in its own PID namespace: the last of NSpid in proc_pid_status(5).
func OwnPID(pid int) int {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, ids, _ := strings.Cut(string(text), "\nNSpid:")
	ids, _, _ = strings.Cut(ids, "\n")
	for id := range strings.FieldsSeq(ids) {
		pid, _ = strconv.Atoi(id)
	}
	return pid
}

// All lists the ids of all processes, ascending.
func All() ([]int, error) {
	pids, err := numbersIn("/proc")
	if err != nil {
		return nil, fmt.Errorf("list processes: %w", err)
	}
	return pids, nil
}

// numbersIn lists the entries of a directory whose names are numbers.
func numbersIn(directory string) ([]int, error) {
	file, err := os.Open(directory)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	names, err := file.Readdirnames(-1)
	if err != nil {
		return nil, err
	}
	var numbers []int
	for _, name := range names {
		if number, err := strconv.Atoi(name); err == nil {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers, nil
}

// threadStates returns the states of all threads of a process. There are none if the process is gone. Inspect shows
// only the state of the first thread, which may end or stop before the others.
func threadStates(pid int) []byte {
	tasks := fmt.Sprintf("/proc/%d/task", pid)
	threads, _ := numbersIn(tasks)
	var states []byte
	for _, thread := range threads {
		if info, found := readStat(filepath.Join(tasks, strconv.Itoa(thread), "stat")); found {
			states = append(states, info.State)
		}
	}
	return states
}

func anyThreadIn(state byte, pid int) bool { return slices.Contains(threadStates(pid), state) }

// isAlive reports whether any thread of a process can still run.
func isAlive(pid int) bool {
	return slices.ContainsFunc(threadStates(pid), func(state byte) bool { return !isDead(state) })
}

// Stopped reports whether some, and whether all, live threads of a process are stopped by a signal.
func Stopped(pid int) (some, all bool) {
	states := threadStates(pid)
	return slices.Contains(states, 'T'), !slices.ContainsFunc(states, func(state byte) bool {
		return state != 'T' && state != 't' && !isDead(state)
	})
}

// sleeping reports whether all threads of a process sleep, and how many times they have gone to sleep so far.
func sleeping(pid int) (asleep bool, sleeps int) {
	asleep = !bytes.ContainsAny(threadStates(pid), "RDt")                 // t: the clock holds it for a moment
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid)) // the only error is a malformed pattern
	for _, file := range files {
		text, _ := os.ReadFile(file) // empty if the thread has ended
		_, count, _ := bytes.Cut(text, []byte("\nvoluntary_ctxt_switches:\t"))
		count, _, _ = bytes.Cut(count, []byte("\n"))
		number, _ := strconv.Atoi(string(count))
		sleeps += number
	}
	return asleep, sleeps
}

// isMarked reports whether a process has a LOSTREPLY_WORKER environment variable whose value begins with prefix. For an
// exact match, end prefix with a NUL.
func isMarked(pid int, prefix string) bool {
	environment, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	return strings.Contains("\x00"+string(environment), "\x00"+markerVariable+"="+prefix)
}

// commandLines returns the command lines of those processes that still exist. Long ones are shortened.
func commandLines(pids []int) []string {
	var lines []string
	for _, pid := range pids {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // with a NUL after each argument
		if err != nil {
			continue
		}
		line := strings.Join(strings.FieldsFunc(string(text), func(r rune) bool { return r == 0 || r == '\n' }), " ")
		const maxLength = 200
		if len(line) > maxLength {
			line = line[:maxLength] + "…"
		}
		lines = append(lines, strings.ToValidUTF8(line, "\uFFFD"))
	}
	return lines
}

// Directory returns a process's working directory. It returns "" if the process is a zombie, is gone or belongs to
// another user.
func Directory(pid int) string { return pathOf(pid, "cwd") }

// Program returns the path of a process's executable. It returns "" in the same cases as Directory.
func Program(pid int) string { return pathOf(pid, "exe") }

func pathOf(pid int, link string) string {
	path, _ := os.Readlink(fmt.Sprintf("/proc/%d/%s", pid, link))
	return strings.TrimSuffix(path, " (deleted)")
}
