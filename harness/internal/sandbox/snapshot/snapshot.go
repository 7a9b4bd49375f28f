// Package snapshot lets the runs of a search share the starts of their programs. One run records an image of each
// Node.js or Python process, as it is just before it first acts on anything outside itself. In a later run, that process
// is replaced by its image as soon as it begins. It needs no root, and only x86-64 has it.
//
// All of it but this file and pids.go runs in the clock's tracer, which calls a [Follower]:
//
//   - session.go decides which image a process may get, and store.go keeps the images.
//   - record.go follows a process up to its first outward action, by the list in calls.go.
//   - memory.go, descriptors.go and threads.go describe the process as system calls that rebuild it.
//   - files.go notes the files that it has looked at, since an image is stale if they differ.
//   - restore.go replaces a process, and script.go makes it execute those calls.
//   - pids.go gives processes and threads their recorded IDs.
//
// docs/DESIGN.md lists what keeps an image from changing a verdict.
package snapshot

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// Images holds the images of one search, in memory.
type Images struct{ file *os.File }

// NewImages returns an empty set. The caller must close it.
func NewImages() (*Images, error) {
	fd, err := unix.MemfdCreate("lostreply-images", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return &Images{os.NewFile(uintptr(fd), "images")}, nil
}

// Path returns the path by which the tracer opens the images.
func (i *Images) Path() string { return fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), i.file.Fd()) }

// Close frees the memory.
func (i *Images) Close() error { return i.file.Close() }

// Use says what a run does with some images. The zero value starts every process cold.
type Use struct {
	Images *Images
	// Records is true for the one run that makes them.
	Records bool
}

// Config describes a run to a Follower.
type Config struct {
	// Images is Images.Path, and Records is as in Use.
	Images  string
	Records bool
	// Date is the date at which the run begins, and Clock the path at which its programs find the clock's file.
	Date  time.Time
	Clock string
	// Layer has the directories with what the run has written, by the directory in which the programs see their content.
	Layer map[string]string
	// Caches is a regular expression for the names of directories whose content changes no behavior, such as __pycache__.
	Caches string
}

// Report says what a Follower has done.
type Report struct {
	// Workers names those of which a process was recorded, or restored.
	Workers []string
	// Refusals says why a slow start has no image, or why its image was not used.
	Refusals []string
	// Damage is the error of a restore that has failed halfway. That process was killed, so the run proves nothing.
	Damage string
}

// Tracer is what a Follower needs of the process that traces the programs.
type Tracer interface {
	// Await waits for the next stop of a thread, which the caller then owns. It returns false if the thread has ended.
	Await(tid int) (unix.WaitStatus, bool)
	// Elapsed returns the virtual time since the run began.
	Elapsed() time.Duration
	// PathIn returns an argument of the call that a thread is entering as an absolute path. If isAt is true, the argument
	// before it is a directory.
	PathIn(tid, argument int, isAt bool) string
}

// Restored describes a process that its image has replaced.
type Restored struct {
	// Threads are stopped, and the caller must resume them.
	Threads []int
	// At is the virtual time at which the image was taken. The clock must not be behind that.
	At time.Duration
}

// Follower follows the processes of one run. The tracer calls it while the thread in question is stopped.
type Follower interface {
	// Fork calls fork, which makes a process with the given parent and returns its ID, or 0. For the first process of a
	// worker, parent is 0 and worker is its name.
	Fork(parent int, worker string, sharesMemory bool, fork func() (child int))
	// Exec notes that a process has begun another program.
	Exec(pid int)
	// Exit notes that a process has ended.
	Exit(pid int)
	// Follows reports whether the tracer must stop a process at both ends of each system call, for Enter and Leave.
	Follows(pid int) bool
	// Enter handles the entry into a system call. If mustCapture is true, the tracer must call Capture before the call.
	Enter(pid, tid int) (restored *Restored, mustCapture bool)
	// Leave handles the return from a system call.
	Leave(pid, tid int)
	// IsRecording reports whether a process is on the way to its image. Before time passes, the tracer must call Capture.
	IsRecording(pid int) bool
	// Capture ends the recording of a process. It may call freeze, which stops all its threads and returns them.
	Capture(pid int, freeze func() (threads []int))
	// Signal notes that a process gets a signal.
	Signal(pid int)
	// Draw returns the bytes with which to answer getrandom(2), or nil if the kernel is to do that.
	Draw(pid, length int) []byte
	// Close ends the session. Every later process starts cold.
	Close() Report
}
