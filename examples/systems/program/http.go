package program

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"
)

// RequestAllowance is how long connecting and writing a request may take.
const RequestAllowance = 5 * time.Second

// OneRequestClient returns a client that sends exactly one request per call, so that attempt counts are right. It
// avoids:
//   - connection reuse: net/http resends a request if the reused connection is dead
//   - HTTP/2, which retries refused streams
//   - redirects: a 302 turns a POST into a GET, whose 200 would look like an acceptance
//   - proxies, whose 503 would look like the server's
func OneRequestClient(dialer net.Dialer, timeout time.Duration) *http.Client {
	protocols := new(http.Protocols)
	protocols.SetHTTP1(true)
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		connection, err := dialer.DialContext(ctx, network, address)
		return awaited{connection, timeout}, err
	}
	return &http.Client{
		Timeout:   RequestAllowance + timeout,
		Transport: &http.Transport{DisableKeepAlives: true, Protocols: protocols, DialContext: dial},
		CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		},
	}
}

// awaited is a connection whose timeout starts when the request is written. If it started with the call, it could
// expire on a busy machine before anything is sent.
type awaited struct {
	net.Conn
	timeout time.Duration
}

// Write writes part of a request and restarts the timeout.
func (a awaited) Write(part []byte) (int, error) {
	written, err := a.Conn.Write(part)
	return written, errors.Join(err, a.SetReadDeadline(time.Now().Add(a.timeout)))
}
