package run

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/scenario"
)

// A worker may serve one connection at a time, so the readiness probe must close its own.
func TestReadinessProbeClosesItsConnection(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	closed := make(chan error, 1)
	go func() {
		for _, status := range []string{"503 Not Yet", "204 No Content"} {
			closed <- answerAndAwaitClose(listener, status)
		}
	}()
	realTime := &Timeline{Start: clock.Now(), scenario: &scenario.Scenario{}}
	worker := &Worker{
		ended: make(chan struct{}), fixture: &Fixture{context: t.Context()},
		router: &router{network: &network.Shared{}, time: realTime},
	}
	ctx, cancel := clock.WithDeadline(t.Context(), 20*time.Second)
	defer cancel()
	if err := awaitHTTP(ctx, worker, "http://"+listener.Addr().String()); err != nil {
		t.Error(err)
	}
	for range 2 {
		if err := <-closed; err != nil {
			t.Errorf("after a reply without a body, the connection was not closed: %v", err)
		}
	}
}

// answerAndAwaitClose sends one empty keep-alive reply, then waits for the client to close the connection.
func answerAndAwaitClose(listener net.Listener, status string) error {
	connection, err := listener.Accept()
	if err != nil {
		return err
	}
	defer connection.Close()
	if err := connection.SetDeadline(clock.Now().Add(5 * time.Second)); err != nil {
		return err
	}
	reader := bufio.NewReader(connection)
	if _, err := http.ReadRequest(reader); err != nil {
		return err
	}
	_, err = fmt.Fprintf(connection, "HTTP/1.1 %s\r\nContent-Length: 0\r\n\r\n", status)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, reader)
	return err
}
