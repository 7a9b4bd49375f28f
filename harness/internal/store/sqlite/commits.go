package sqlite

import (
	"context"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/history"
	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/internal/store/sqltext"
	"lostreply/harness/scenario/yaml"
)

// IsAtCommit implements store.Embedded. It checks the locks, because SQLite makes the same system calls when it closes
// or recovers a database.
func (d *database) IsAtCommit(stop virtual.CommitStop) bool {
	switch {
	case stop.IsWAL && stop.IsAfter:
		return d.isFileOf(stop, shm)
	case stop.IsWAL:
		return d.isFileOf(stop, wal) && d.lockAt(shm, virtual.WALWriteLock) == unix.F_WRLCK
	case stop.IsAfter:
		return d.isFileOf(stop, "") && d.lockAt("", virtual.SharedLock) == unix.F_RDLCK && !d.keptLock(stop)
	}
	return d.isFileOf(stop, "") && d.lockAt("", virtual.ReservedLock) == unix.F_WRLCK
}

// keptLock reports whether more than one transaction has ended under the lock that is being released. With
// locking_mode = EXCLUSIVE, closing the connection would otherwise make all its commits look like one.
func (d *database) keptLock(stop virtual.CommitStop) bool {
	ends := stop.JournalResets
	if _, err := d.spec.Files.Stat(d.path + journal); err != nil { // deleting the journal ends a transaction too
		ends++
	}
	return ends > 1
}

// isFileOf compares inodes, because a program in a container knows the file by another path.
func (d *database) isFileOf(stop virtual.CommitStop, ending string) bool {
	own, ownErr := d.spec.Files.Stat(d.path + ending)
	theirs, err := os.Stat(stop.File())
	return ownErr == nil && err == nil && os.SameFile(own, theirs)
}

// lockAt returns the type of the lock on one byte of a file, or F_UNLCK if there is none or it can't be read.
func (d *database) lockAt(ending string, offset int64) int16 {
	file, err := d.spec.Files.Open(d.path + ending)
	if err != nil {
		return unix.F_UNLCK
	}
	defer file.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK, Start: offset, Len: 1}
	if unix.FcntlFlock(file.Fd(), unix.F_OFD_GETLK, &lock) != nil {
		return unix.F_UNLCK
	}
	return lock.Type
}

// BeforeCommit implements store.Embedded.
func (d *database) BeforeCommit(ctx context.Context) (commit history.Operation, missed []history.Operation) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	_ = d.catchUp(ctx) // Effects reports a file that stays unreadable
	missed, d.writes, d.beforeCommit = d.writes, nil, d.files
	// There is one writer at a time, so one session per database is enough. Those of servers are lower.
	session := 1<<31 + uint32(slices.Index(yaml.Names(d.spec.Scenario.System.Databases), d.spec.Name))
	commit = history.Operation{
		Kind: history.Query, To: d.spec.Name, Server: Kind.Name, Session: session, Transactional: true, Observed: true,
		Command: history.Command{Verb: history.CommitName},
		Request: history.Message{Raw: history.RawText(history.CommitName)},
	}
	commit.Names = d.withNamesOf([]string{history.CommitName}, commit.Command)
	_, err := d.spec.Files.Stat(d.path + shm) // exists only in WAL mode
	commit.BlocksReads = err != nil
	return commit, missed
}

// AfterCommit implements store.Embedded.
func (d *database) AfterCommit(ctx context.Context, commit *history.Operation) (writes []history.Operation) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	_ = d.catchUp(ctx) // as in BeforeCommit
	writes, d.writes = d.writes, nil
	for i := range writes {
		writes[i].Session, writes[i].Reply.InTransaction = commit.Session, true
		commit.Names = d.withNamesOf(commit.Names, writes[i].Command)
	}
	commit.Reply.Idle = len(writes) == 0 && d.files.withoutJournal() == d.beforeCommit.withoutJournal()
	d.beforeCommit = image{}
	return writes
}

// withNamesOf returns names plus the scenario's event names for a command. The SQL is unknown, so only a label matches.
func (d *database) withNamesOf(names []string, command history.Command) []string {
	for _, event := range sqltext.NamedEvents(d.spec.Scenario, d.spec.Name) {
		hasLabel := strings.EqualFold(event.Label, command.Label()) || strings.EqualFold(event.Label, command.Verb)
		if hasLabel && event.Contains == "" && len(event.Params) == 0 && !slices.Contains(names, event.Name) {
			names = append(slices.Clip(names), event.Name)
		}
	}
	return names
}
