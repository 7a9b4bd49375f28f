package network

import (
	"bytes"
	"encoding/gob"
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// line carries messages and open files between lostreply and its spawner. Each order is followed by its result.
type line struct {
	socket   int // it blocks
	encoder  *gob.Encoder
	decoder  *gob.Decoder
	outgoing bytes.Buffer // the message that is being sent
	received []*os.File   // the files that came with the latest message
}

func newLine(socket int) *line {
	l := &line{socket: socket}
	l.encoder, l.decoder = gob.NewEncoder(&l.outgoing), gob.NewDecoder(l)
	return l
}

func (l *line) close() { _ = unix.Close(l.socket) }

// send sends a message, with copies of files.
func (l *line) send(message any, with []*os.File) error {
	l.outgoing.Reset()
	if err := l.encoder.Encode(message); err != nil {
		return err
	}
	var rights []byte
	if len(with) > 0 {
		descriptors := make([]int, len(with))
		for i, file := range with {
			descriptors[i] = descriptorOf(file)
		}
		rights = unix.UnixRights(descriptors...)
	}
	for rest := l.outgoing.Bytes(); len(rest) > 0; rights = nil {
		count, err := unix.SendmsgN(l.socket, rest, rights, nil, unix.MSG_NOSIGNAL)
		if errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil {
			return err
		}
		rest = rest[count:]
	}
	return nil
}

// receive receives a message, and the files that came with it.
func (l *line) receive(message any) ([]*os.File, error) {
	err := l.decoder.Decode(message)
	files := l.received
	l.received = nil
	return files, err
}

// filesBound is the most files that come with one message.
const filesBound = 8

// Read is for the decoder. It also keeps the files that arrive.
func (l *line) Read(into []byte) (int, error) {
	rights := make([]byte, unix.CmsgSpace(4*filesBound))
	for {
		count, size, _, _, err := unix.Recvmsg(l.socket, into, rights, unix.MSG_CMSG_CLOEXEC)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return 0, err
		case count == 0:
			return 0, io.EOF
		}
		return count, l.takeFiles(rights[:size])
	}
}

func (l *line) takeFiles(rights []byte) error {
	messages, err := unix.ParseSocketControlMessage(rights)
	for _, message := range messages {
		descriptors, failed := unix.ParseUnixRights(&message)
		err = errors.Join(err, failed)
		for _, each := range descriptors {
			l.received = append(l.received, os.NewFile(uintptr(each), "handed"))
		}
	}
	return err
}

// descriptorOf is a file's descriptor. File.Fd would make the file block, forevery process that shares it.
func descriptorOf(file *os.File) int {
	descriptor := -1
	if raw, err := file.SyscallConn(); err == nil {
		_ = raw.Control(func(number uintptr) { descriptor = int(number) })
	}
	return descriptor
}
