package network

import (
	"bytes"
	"encoding/gob"
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// spawnerConn carries messages and open files between lostreply and its spawner. Each request gets a response.
type spawnerConn struct {
	socket   int // it blocks
	encoder  *gob.Encoder
	decoder  *gob.Decoder
	outgoing bytes.Buffer // the message that is being sent
	received []*os.File   // the files that came with the latest message
}

func newSpawnerConn(socket int) *spawnerConn {
	l := &spawnerConn{socket: socket}
	l.encoder, l.decoder = gob.NewEncoder(&l.outgoing), gob.NewDecoder(l)
	return l
}

func (l *spawnerConn) close() { _ = unix.Close(l.socket) }

// send sends a message, with copies of files.
func (l *spawnerConn) send(message any, files []*os.File) error {
	l.outgoing.Reset()
	if err := l.encoder.Encode(message); err != nil {
		return err
	}
	var rights []byte
	if len(files) > 0 {
		fds := make([]int, len(files))
		for i, file := range files {
			fds[i] = descriptorOf(file)
		}
		rights = unix.UnixRights(fds...)
	}
	for rest := l.outgoing.Bytes(); len(rest) > 0; rights = nil {
		n, err := unix.SendmsgN(l.socket, rest, rights, nil, unix.MSG_NOSIGNAL)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil {
			return err
		}
		rest = rest[n:]
	}
	return nil
}

// receive receives a message, and the files that came with it.
func (l *spawnerConn) receive(message any) ([]*os.File, error) {
	err := l.decoder.Decode(message)
	files := l.received
	l.received = nil
	return files, err
}

// maxFiles is the most files that come with one message.
const maxFiles = 8

// Read feeds the decoder. It also collects the files that arrive.
func (l *spawnerConn) Read(p []byte) (int, error) {
	rights := make([]byte, unix.CmsgSpace(4*maxFiles))
	for {
		n, size, _, _, err := unix.Recvmsg(l.socket, p, rights, unix.MSG_CMSG_CLOEXEC)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return 0, err
		case n == 0:
			return 0, io.EOF
		}
		return n, l.collectFiles(rights[:size])
	}
}

func (l *spawnerConn) collectFiles(rights []byte) error {
	messages, err := unix.ParseSocketControlMessage(rights)
	for _, message := range messages {
		fds, parseErr := unix.ParseUnixRights(&message)
		err = errors.Join(err, parseErr)
		for _, fd := range fds {
			l.received = append(l.received, os.NewFile(uintptr(fd), "handed"))
		}
	}
	return err
}

// descriptorOf is a file's descriptor. File.Fd would make the file block, for every process that shares it.
func descriptorOf(file *os.File) int {
	fd := -1
	if raw, err := file.SyscallConn(); err == nil {
		_ = raw.Control(func(rawFD uintptr) { fd = int(rawFD) })
	}
	return fd
}
