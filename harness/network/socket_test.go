package network

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"lostreply/harness/realtime"
)

// A child process has copies of all descriptors between its fork and its exec. If the peer learned of a Close only when
// the last copy is gone, the run would look idle until then, and the virtual clock would jump.
func TestCloseReachesThePeerWhileTheDescriptorHasACopy(t *testing.T) {
	closeSocket := func(conn net.Conn) { _ = conn.Close() }
	for _, test := range []struct {
		name    string
		connect func(*testing.T, *realtime.Work) (ours, peer net.Conn)
		unread  bool // the peer has sent data that we do not read
		end     func(net.Conn)
		want    error // what the peer reads after our data, as it would after the last close(2)
	}{
		{"TCP", connectTCP, false, closeSocket, io.EOF},
		{"TCP with unread data", connectTCP, true, closeSocket, syscall.ECONNRESET},
		{"TCP reset", connectTCP, false, Reset, syscall.ECONNRESET},
		{"Unix", connectUnix, false, closeSocket, io.EOF},
		{"Unix reset", connectUnix, false, Reset, io.EOF},
	} {
		t.Run(test.name, func(t *testing.T) {
			work := newWork(t)
			ours, peer := test.connect(t, work)
			defer peer.Close()
			copyDescriptor(t, ours)
			fmt.Fprint(ours, "x")
			if test.unread {
				fmt.Fprint(peer, "12")
				_, _ = ours.Read(make([]byte, 1)) // so the second byte has arrived too
			}

			test.end(ours)

			_ = peer.SetDeadline(realtime.Now().Add(10 * time.Second))
			if _, err := peer.Read(make([]byte, 1)); err != nil {
				t.Fatalf("the data that was sent before is lost: %v", err)
			}
			if _, err := peer.Read(make([]byte, 1)); !errors.Is(err, test.want) {
				t.Errorf("the peer got %q, want %q", err, test.want)
			}
			if _, idle := work.Idle(); !idle {
				t.Error("the closed socket still holds up the clock")
			}
		})
	}
}

// A proxy would take EOF for a half-close by the peer, and pass it on.
func TestCloseFailsABlockedRead(t *testing.T) {
	work := newWork(t)
	ours, peer := connectTCP(t, work)
	defer peer.Close()
	failure := make(chan error)
	go func() {
		_, err := ours.Read(make([]byte, 1))
		failure <- err
	}()
	if err := realtime.Until(t.Context(), func(context.Context) (bool, error) {
		_, isBlocked := work.Idle()
		return isBlocked, nil
	}); err != nil {
		t.Fatal(err)
	}
	_ = ours.Close()
	if err := <-failure; !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %q, want %q", err, net.ErrClosed)
	}
}

func newWork(t *testing.T) *realtime.Work {
	work, err := realtime.NewWork(new(atomic.Uint64))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(work.Close)
	return work
}

func connectTCP(t *testing.T, work *realtime.Work) (ours, peer net.Conn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if peer, err = net.Dial("tcp", listener.Addr().String()); err != nil {
		t.Fatal(err)
	}
	if ours, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	return Track(ours, work), peer
}

func connectUnix(t *testing.T, work *realtime.Work) (ours, peer net.Conn) {
	ours, peer, err := Pair(work)
	if err != nil {
		t.Fatal(err)
	}
	return ours, peer
}

// copyDescriptor keeps a second descriptor of a tracked connection open until the test ends.
func copyDescriptor(t *testing.T, conn net.Conn) {
	var copied int
	var err error
	_ = SocketOf(conn).raw.Control(func(fd uintptr) { copied, err = unix.Dup(int(fd)) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(copied) })
}
