package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/snapshot"
	"lostreply/harness/internal/sandbox/virtual"
)

// FollowStarts makes the programs with Program.IsFirstStart use Options.Starts, until virtual.Clock.EndStarts. The clock's run
// begins at date.
func (b *Sandbox) FollowStarts(clock *virtual.Clock, date time.Time) error {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("socketpair", err)
	}
	server, client := os.NewFile(uintptr(pair[0]), "pids"), os.NewFile(uintptr(pair[1]), "pids")
	defer server.Close()
	defer client.Close()
	if _, err := b.init.Call(&servePIDs{}, server); err != nil {
		return err
	}
	config := snapshot.Config{
		Images: b.starts.Images.Path(), Records: b.starts.Records, Date: date, Caches: compilerCaches.String(),
		Layer: map[string]string{},
	}
	for i, folder := range b.view.Overlays {
		config.Layer[folder] = upperOf(fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), b.files[layerFile].Fd()), i)
	}
	clock.FollowStarts(config, client)
	return nil
}

// servePIDs is a request to process 1 of a PID namespace, with the socket for snapshot.ServePIDs.
type servePIDs struct{ Serves bool }

func (*servePIDs) Execute(attached []*os.File) ([]*os.File, error) {
	fd, err := unix.FcntlInt(attached[0].Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err == nil {
		go snapshot.ServePIDs(os.NewFile(uintptr(fd), "pids"))
	}
	return nil, os.NewSyscallError("fcntl", err)
}

// holdsNoRecordedID returns an error if a thread of this process has an ID that a restored process may need.
func holdsNoRecordedID() error {
	threads, err := filepath.Glob("/proc/self/task/*")
	for _, each := range threads {
		tid, _ := strconv.Atoi(filepath.Base(each))
		if id := process.OwnPID(tid); id >= snapshot.FirstPID && id < snapshot.EndPID {
			return errors.New("a recorded ID is taken")
		}
	}
	return err
}
