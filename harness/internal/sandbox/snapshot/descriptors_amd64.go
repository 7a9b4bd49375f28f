package snapshot

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// descriptor is an open file of a process.
type descriptor struct {
	fd            int
	path          string // or a label such as pipe:[123]
	kind          uint32 // such as unix.S_IFREG
	device, inode uint64
	flags         uint64
	changed       time.Time
	info          string // see proc_pid_fdinfo(5)
}

func descriptorOf(pid, fd int) descriptor {
	var stat unix.Stat_t
	name := fmt.Sprint("fd/", fd)
	_ = unix.Stat(inProc(pid, name), &stat)
	info := readProc(pid, fmt.Sprint("fdinfo/", fd))
	return descriptor{
		fd: fd, path: linkOf(pid, name), kind: stat.Mode & unix.S_IFMT, device: stat.Dev, inode: stat.Ino,
		flags: number(valueIn(info, "flags"), 8), changed: time.Unix(stat.Ctim.Unix()), info: info,
	}
}

func descriptorsOf(pid int) (all []descriptor) {
	entries, _ := os.ReadDir(inProc(pid, "fd"))
	for _, each := range entries {
		all = append(all, descriptorOf(pid, int(number(each.Name(), 10))))
	}
	slices.SortFunc(all, func(a, b descriptor) int { return a.fd - b.fd })
	return all
}

func (d descriptor) isAnonymous() bool { return strings.HasPrefix(d.path, "anon_inode:") }

func (d descriptor) access() uint64 { return d.flags & unix.O_ACCMODE }

// inheritedAs returns the descriptor under which the process has inherited a file, or nil.
func (r *recording) inheritedAs(d descriptor) (found *descriptor) {
	for i, each := range r.inherited {
		if each.device == d.device && each.inode == d.inode && each.access() == d.access() && (found == nil || each.fd == d.fd) {
			found = &r.inherited[i]
		}
	}
	return found
}

// firstFree returns the number that the first file gets which a new process opens.
func (r *recording) firstFree() (fd uint64) {
	for _, d := range r.inherited {
		if uint64(d.fd) == fd {
			fd++
		}
	}
	return fd
}

// reopener writes the script that rebuilds the descriptors. That first parks each file at a high number, so that the next new one
// is always number 0.
type reopener struct {
	*recording
	script
	nextParked uint64
	ends       map[end]uint64 // the parked ends of pipes and pairs of sockets
}

type end struct{ inode, access uint64 }

func (r *recording) captureDescriptors() error {
	all, o := descriptorsOf(r.pid), &reopener{recording: r, ends: map[end]uint64{}, nextParked: 2}
	for _, d := range slices.Concat(r.inherited, all) {
		o.nextParked = max(o.nextParked, uint64(d.fd)+1)
	}
	firstParked, inherited := o.nextParked, map[int]uint64{}
	for _, d := range r.inherited {
		inherited[d.fd] = o.park(uint64(d.fd))
	}
	for _, each := range r.output {
		o.script = append(o.script, newCall(unix.SYS_WRITE, inherited[each.fd], 0, uint64(len(each.text))).with(1, each.text))
	}
	parked := make([]uint64, len(all))
	for i, d := range all {
		var err error
		var flags uint64
		original := slices.IndexFunc(all[:i], func(other descriptor) bool { return isSameFile(r.pid, d.fd, other.fd) })
		if from := r.inheritedAs(d); from != nil {
			parked[i], flags = inherited[from.fd], from.flags
		} else if original >= 0 {
			parked[i] = parked[original]
		} else if parked[i], err = o.reopen(d); err != nil {
			return err
		}
		if (flags^d.flags)&unix.O_NONBLOCK != 0 || d.kind == unix.S_IFSOCK && r.inheritedAs(d) == nil {
			o.add(unix.SYS_FCNTL, parked[i], unix.F_SETFL, d.flags)
		}
	}
	for i, d := range all {
		o.add(unix.SYS_DUP3, parked[i], uint64(d.fd), d.flags&unix.O_CLOEXEC)
	}
	o.add(unix.SYS_CLOSE_RANGE, firstParked, o.nextParked)
	err := o.watchAgain(all)
	r.made.Finish = append(r.made.Finish, o.script...)
	return err
}

// isSameFile reports whether one descriptor is a duplicate of another.
func isSameFile(pid, first, second int) bool {
	const file = 0 // KCMP_FILE
	result, _, _ := unix.RawSyscall6(unix.SYS_KCMP, uintptr(pid), uintptr(pid), file, uintptr(first), uintptr(second), 0)
	return result == 0
}

func (o *reopener) park(fd uint64) uint64 {
	o.add(unix.SYS_DUP3, fd, o.nextParked)
	o.add(unix.SYS_CLOSE, fd)
	o.nextParked++
	return o.nextParked - 1
}

// reopen makes a file that the process has opened itself, and returns where it is parked.
func (o *reopener) reopen(d descriptor) (parked uint64, err error) {
	position, own := number(valueIn(d.info, "pos"), 10), o.sockets[d.inode]
	isFile := d.kind == unix.S_IFREG || d.kind == unix.S_IFCHR || d.kind == unix.S_IFDIR && position == 0
	if parked, exists := o.ends[end{d.inode, d.access()}]; exists {
		return parked, nil
	}
	switch {
	case d.path == "anon_inode:[eventpoll]":
		o.add(unix.SYS_EPOLL_CREATE1)
	case d.path == "anon_inode:[eventfd]":
		o.add(unix.SYS_EVENTFD2, number(valueIn(d.info, "eventfd-count"), 16),
			number(valueIn(d.info, "eventfd-semaphore"), 10)*unix.EFD_SEMAPHORE)
	case strings.HasPrefix(d.path, "pipe:") &&
		!slices.ContainsFunc(o.inherited, func(i descriptor) bool { return i.path == d.path }):
		err = o.reopenPipe(d)
		return o.ends[end{d.inode, d.access()}], err
	case d.kind == unix.S_IFSOCK && own != nil:
		o.reopenSocket(d.inode)
		return o.ends[end{d.inode, unix.O_RDWR}], nil
	case isFile && (d.access() == unix.O_RDONLY || d.path == os.DevNull) && o.exists(d.path):
		o.open(d.path, d.flags)
		if position > 0 && d.kind == unix.S_IFREG {
			o.add(unix.SYS_LSEEK, 0, position, unix.SEEK_SET)
		}
	default:
		return 0, fmt.Errorf("it has %s open", d.path)
	}
	return o.park(0), nil
}

// exists is false for a file that has been removed, or that the process can't name.
func (r *recording) exists(path string) bool {
	_, err := os.Lstat(inProc(r.pid, "root") + path)
	return strings.HasPrefix(path, "/") && err == nil
}

func (o *reopener) reopenPipe(d descriptor) error {
	pipe, err := unix.Open(inProc(o.pid, fmt.Sprint("fd/", d.fd)), unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(pipe)
	content := make([]byte, 64<<10) // all that it can hold
	length, _ := unix.Read(pipe, content)
	o.script = append(o.script, newCall(unix.SYS_PIPE2).with(0, make([]byte, 8)))
	if length > 0 { // libuv uses a byte in a pipe as a lock
		o.script = append(o.script, newCall(unix.SYS_WRITE, 1, 0, uint64(length)).with(1, content[:length]))
		_, err = unix.Write(pipe, content[:length])
	}
	o.ends[end{d.inode, unix.O_RDONLY}], o.ends[end{d.inode, unix.O_WRONLY}] = o.park(0), o.park(1)
	return err
}

func (o *reopener) reopenSocket(inode uint64) {
	own := o.sockets[inode]
	o.script = slices.Concat(o.script, script{own.create}, own.options)
	o.ends[end{inode, unix.O_RDWR}] = o.park(0)
	if peer := o.sockets[own.peer]; peer != nil {
		o.add(unix.SYS_DUP3, 1, 0)
		o.add(unix.SYS_CLOSE, 1)
		o.script = append(o.script, peer.options...)
		o.ends[end{own.peer, unix.O_RDWR}] = o.park(0)
	}
}

// watchAgain adds what each epoll instance watches.
func (o *reopener) watchAgain(all []descriptor) error {
	for _, d := range all {
		for line := range strings.Lines(d.info) {
			var fd int
			var watch struct {
				Events uint32
				Data   uint64
			}
			if _, err := fmt.Sscanf(line, "tfd: %d events: %x data: %x", &fd, &watch.Events, &watch.Data); err != nil {
				continue
			}
			if !strings.Contains(line, fmt.Sprintf("ino:%x ", descriptorOf(o.pid, fd).inode)) {
				return errors.New("it watches a descriptor that it has closed")
			}
			add := newCall(unix.SYS_EPOLL_CTL, uint64(d.fd), unix.EPOLL_CTL_ADD, uint64(fd))
			o.script = append(o.script, add.with(3, encode(watch)))
		}
	}
	return nil
}
