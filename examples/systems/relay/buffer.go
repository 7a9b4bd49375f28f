package relay

import (
	"fmt"
	"syscall"
)

// SendBuffer describes the socket send buffer of a connection to the sink.
type SendBuffer struct {
	// AskedBytes is the requested size, or 0 for the default. Bytes is the effective size, which the relay uses. They
	// differ because the kernel caps and doubles the value; see socket(7).
	AskedBytes int `json:"send_buffer_asked_bytes"`
	Bytes      int `json:"send_buffer_bytes"`
}

// askForBuffer sets a socket's send buffer and reads back the effective size.
func askForBuffer(socket, asked int) (SendBuffer, error) {
	if asked > 0 {
		err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_SNDBUF, asked)
		if err != nil {
			return SendBuffer{}, fmt.Errorf("ask for a send buffer of %d bytes: %w", asked, err)
		}
	}
	got, err := syscall.GetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_SNDBUF)
	if err != nil {
		return SendBuffer{}, fmt.Errorf("read the send buffer back: %w", err)
	}
	return SendBuffer{AskedBytes: asked, Bytes: got}, nil
}

// tryBuffer measures the effective size on an unconnected socket.
func tryBuffer(asked int) (SendBuffer, error) {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return SendBuffer{}, fmt.Errorf("open a socket: %w", err)
	}
	defer syscall.Close(socket)
	return askForBuffer(socket, asked)
}

// capacity is the largest delivery that fits in the buffer; 0 means no limit.
func (b SendBuffer) capacity() int { return b.Bytes }

// control sets each connection's buffer, and checks that it has the expected size.
func (b SendBuffer) control(_, _ string, raw syscall.RawConn) error {
	var problem error
	err := raw.Control(func(socket uintptr) {
		var got SendBuffer
		if got, problem = askForBuffer(int(socket), b.AskedBytes); problem == nil && got != b {
			problem = fmt.Errorf("the send buffer has %d bytes, and the account goes by %d",
				got.Bytes, b.Bytes)
		}
	})
	if err != nil {
		return fmt.Errorf("reach the socket: %w", err)
	}
	return problem
}
