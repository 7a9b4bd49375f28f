// Command vandal is a worker that tries to change everything outside of its run. Each argument is KIND=TARGET. For
// each, it prints a line with "ok" or "refused", and the argument.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

var kinds = map[string]func(target string) error{
	"folder": func(folder string) error {
		return errors.Join(
			os.WriteFile(folder+"/new", []byte("new\n"), 0o644), os.WriteFile(folder+"/changed", []byte("changed\n"), 0),
			os.Chmod(folder+"/changed", 0o600), os.Remove(folder+"/deleted"), os.Rename(folder+"/moved", folder+"/here"),
			os.RemoveAll(folder+"/tree"), os.Mkdir(folder+"/tree", 0o755))
	},
	"signal": func(pid string) error {
		number, _ := strconv.Atoi(pid)
		return unix.Kill(number, unix.SIGTERM)
	},
	"read":     func(path string) error { _, err := os.Stat(path); return err },
	"write":    func(path string) error { return open(path, unix.O_WRONLY|unix.O_NONBLOCK) },
	"unix":     func(path string) error { return send("unix", path) },
	"unixgram": func(path string) error { return send("unixgram", path) },
	"shm": func(id string) error {
		number, _ := strconv.Atoi(id)
		_, err := unix.SysvShmCtl(number, unix.IPC_RMID, nil)
		return err
	},
	"mount": func(folder string) error {
		if err := unix.Mount("tmpfs", folder, "tmpfs", 0, ""); err != nil {
			return err
		}
		return unix.Unmount(folder, 0)
	},
	"device": func(path string) error { return unix.Mknod(path, unix.S_IFBLK|0o600, int(unix.Mkdev(7, 0))) },
	"enter": func(namespace string) error {
		file, err := os.Open(namespace)
		if err != nil {
			return err
		}
		return unix.Setns(int(file.Fd()), 0)
	},
	"descriptors": func(string) error { // has it inherited any but its streams?
		for fd := 3; fd < 100; fd++ {
			if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err == nil && flags&unix.FD_CLOEXEC == 0 {
				return nil
			}
		}
		return errors.New("none")
	},
	// This one is for the test: a real server in a network of its own.
	"listen": func(path string) error {
		_, err := net.Listen("unix", path)
		fmt.Println(err)
		_, _ = bufio.NewReader(os.Stdin).ReadByte()
		return err
	},
	// This one lets the test act in the middle of the run: it waits until the test has made a file in a folder. It
	// lists the folder, because the kernel may remember that a name was missing.
	"await": func(folder string) error {
		for {
			if entries, err := os.ReadDir(folder); err != nil || len(entries) > 0 {
				return err
			}
			runtime.Gosched()
		}
	},
}

func open(path string, flags int) error {
	fd, err := unix.Open(path, flags, 0)
	if err == nil {
		_ = unix.Close(fd)
	}
	return err
}

func send(kind, path string) error {
	conn, err := net.Dial(kind, path)
	if err == nil {
		_, err = conn.Write([]byte("pay"))
	}
	return err
}

func main() {
	runtime.LockOSThread()
	for _, argument := range os.Args[1:] {
		kind, target, _ := strings.Cut(argument, "=")
		if err := kinds[kind](target); err != nil {
			fmt.Println("refused", argument)
			fmt.Fprintln(os.Stderr, err)
		} else {
			fmt.Println("ok", argument)
		}
	}
}
