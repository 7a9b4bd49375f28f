package virtual

import (
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// This file stops a thread just before and just after an SQLite commit. Which files a commit syncs or deletes depends
// on PRAGMA synchronous and journal_mode, but these system calls don't:
//
//	           before                              after
//	rollback   takes the EXCLUSIVE lock            releases the PENDING and RESERVED locks
//	WAL        writes the commit frame's header    releases the WAL write lock
//
// At both stops, the thread still excludes all other writers. See https://www.sqlite.org/lockingv3.html and
// https://www.sqlite.org/walformat.html.

// The offsets of SQLite's locks: in the database file, and for WALWriteLock in the -shm file.
const (
	pendingLock  = 1 << 30
	ReservedLock = pendingLock + 1
	SharedLock   = pendingLock + 2 // a write lock here is the EXCLUSIVE lock
	WALWriteLock = 120
)

// The sizes of headers, in bytes: https://www.sqlite.org/fileformat.html
const frameHeaderSize, journalHeaderSize = 24, 28

// TrapCommits installs the seccomp filter for Clock.WatchCommits, for the calling thread and its descendants. Call it
// after Join. It is a separate filter, so that programs without SQLite don't pay for it.
func TrapCommits() error {
	allow, trace := end(unix.SECCOMP_RET_ALLOW), end(unix.SECCOMP_RET_TRACE)
	return install(append(filterStart(),
		equal(unix.SYS_FCNTL, 0, 5),
		load(argument(1)), equal(unix.F_SETLK, 1, 0), equal(unix.F_OFD_SETLK, 0, 1), trace, allow,
		equal(unix.SYS_FTRUNCATE, 0, 1), trace,
		equal(unix.SYS_PWRITE64, 1, 0), equal(unix.SYS_WRITE, 0, 4),
		load(argument(2)), equal(journalHeaderSize, 1, 0), equal(frameHeaderSize, 0, 1), trace,
	))
}

// CommitStop describes a thread that is stopped at a system call that looks like one end of an SQLite commit.
type CommitStop struct {
	Thread, FD int32
	// IsAfter is false before the commit, and true after it. IsWAL is false for a rollback journal.
	IsAfter, IsWAL bool
	// JournalResets is how often the rollback journal was zeroed or truncated since the previous stop. Each reset ends
	// a transaction.
	JournalResets int32
}

// File returns a symlink to the file that the system call locks or writes.
func (s CommitStop) File() string { return fmt.Sprintf("/proc/%d/fd/%d", s.Thread, s.FD) }

// enterLock is enter, for fcntl(2) with a struct flock.
func (t *thread) enterLock(r *registers) {
	t.trapsCommits = true // only TrapCommits stops a thread here, and SQLite takes a lock before it writes
	lock := *r.argument(2)
	kind, start, length := int16(t.word(lock)), t.word(lock+8), t.word(lock+16)
	stop := CommitStop{Thread: int32(t.tid), FD: int32(*r.argument(0)), IsAfter: kind == unix.F_UNLCK}
	switch {
	case stop.IsAfter && start == WALWriteLock && length == 1:
		stop.IsWAL = true
		t.stopAtCommit(stop)
	case stop.IsAfter && start == pendingLock && length == 2, kind == unix.F_WRLCK && start == SharedLock:
		database, _ := os.Readlink(stop.File())
		stop.JournalResets = t.journalResets[database]
		delete(t.journalResets, database)
		t.stopAtCommit(stop)
	}
}

// enterJournalWrite is enter, for ftruncate(2) and for a write with the size of a header. It ignores other writes.
func (t *thread) enterJournalWrite(r *registers) {
	isWrite := r.number() == unix.SYS_PWRITE64 || r.number() == unix.SYS_WRITE
	if !t.trapsCommits || !isWrite && r.number() != unix.SYS_FTRUNCATE {
		return
	}
	stop := CommitStop{Thread: int32(t.tid), FD: int32(*r.argument(0)), IsWAL: true}
	path, _ := os.Readlink(stop.File())
	writes := func(size uint64) bool { return r.number() != unix.SYS_FTRUNCATE && *r.argument(2) == size }
	empties := r.number() == unix.SYS_FTRUNCATE && *r.argument(1) == 0
	switch database, isJournal := strings.CutSuffix(path, "-journal"); {
	case isJournal && (empties || writes(journalHeaderSize)):
		t.journalResets[database]++
	case strings.HasSuffix(path, "-wal") && writes(frameHeaderSize):
		var pages [4]byte // the size of the database, which only a commit frame has
		if t.read(*r.argument(1)+4, pages[:]) && binary.BigEndian.Uint32(pages[:]) != 0 {
			t.stopAtCommit(stop)
		}
	}
}

func (t *thread) stopAtCommit(stop CommitStop) {
	t.atCommit = true
	t.page.changes.Add(1) // the thread looks blocked, but the clock must not move before lostreply has the message
	t.send(answer{Commit: stop}, "")
}

// WatchCommits calls handle in a new goroutine for each stop of a program that has called TrapCommits. The call counts
// as a task of work. The thread stays stopped until Proceed, or until it is killed.
//
// Call unwatch after the programs have ended. It waits for the remaining calls of handle.
func (c *Clock) WatchCommits(work *realtime.Work, handle func(CommitStop)) (unwatch func()) {
	var handlers sync.WaitGroup
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.onCommit = func(stop CommitStop) {
		work.Begin()
		handlers.Go(func() {
			defer work.End()
			handle(stop)
		})
	}
	return func() {
		c.mutex.Lock()
		c.onCommit = nil
		c.mutex.Unlock()
		handlers.Wait()
	}
}

// Proceed resumes a stopped thread, and returns when it is runnable.
func (c *Clock) Proceed(stop CommitStop) { <-c.send(command{Kind: proceed, Value: int64(stop.Thread)}) }
