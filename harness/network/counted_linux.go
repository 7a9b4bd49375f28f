package network

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// hasUnread reports whether a socket has received more bytes than were read. For TCP, it asks the kernel how many bytes
// ever arrived: the socket's buffer is already empty when a reader has just taken the last ones and not counted them
// yet.
func hasUnread(conn net.Conn, read uint64) (more bool) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return false
	}
	_ = raw.Control(func(fd uintptr) {
		if _, ok := conn.(*net.TCPConn); ok {
			info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
			more = err == nil && info.Bytes_received != read
			return
		}
		waiting, err := unix.IoctlGetInt(int(fd), unix.SIOCINQ)
		more = err == nil && waiting > 0
	})
	return more
}
