package fakes

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"regexp"
	"sync"
)

// mailConnection reads all the time, even while the SMTP server handles a command. So it notices a worker that hangs up
// while it waits for a reply.
type mailConnection struct {
	net.Conn
	ctx context.Context // ends when the worker hangs up

	mutex        sync.Mutex // guards the fields below
	readable     *sync.Cond // signalled when data or an error arrives
	unread       bytes.Buffer
	readErr      error
	writes       chan struct{} // closed, and replaced, by each write
	partialReply []byte        // the first lines of an incomplete reply
}

func newMailConnection(conn net.Conn) *mailConnection {
	ctx, cancel := context.WithCancel(context.Background())
	c := &mailConnection{Conn: conn, ctx: ctx, writes: make(chan struct{})}
	c.readable = sync.NewCond(&c.mutex)
	go func() {
		defer cancel()
		buffer := make([]byte, 4<<10)
		for {
			n, err := conn.Read(buffer)
			c.mutex.Lock()
			c.unread.Write(buffer[:n])
			c.readErr = err
			c.readable.Broadcast()
			c.mutex.Unlock()
			if err != nil {
				return
			}
		}
	}()
	return c
}

// Read waits for the next bytes, or for the end of the connection.
func (c *mailConnection) Read(p []byte) (int, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for c.unread.Len() == 0 && c.readErr == nil {
		c.readable.Wait()
	}
	if c.unread.Len() == 0 {
		return 0, c.readErr
	}
	return c.unread.Read(p)
}

// continuationLine matches a line of a reply that is not its last one: see RFC 5321, section 4.2.1.
var continuationLine = regexp.MustCompile(`^\d{3}-`)

// Write collects the lines of a reply, and sends them in one piece, as real mail servers do. The library go-smtp writes
// each line by itself, and some clients would then lose lines.
func (c *mailConnection) Write(text []byte) (int, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.partialReply = append(c.partialReply, text...)
	if continuationLine.Match(text) {
		return len(text), nil
	}
	_, err := c.Conn.Write(c.partialReply)
	c.partialReply = nil
	close(c.writes)
	c.writes = make(chan struct{})
	return len(text), err
}

// nextWrite returns a channel that is closed by the next write.
func (c *mailConnection) nextWrite() <-chan struct{} {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.writes
}

// singleListener is a net.Listener with one connection. It ends with that connection.
type singleListener struct {
	*mailConnection
	once sync.Once
}

// Accept returns the connection. The second call waits until the worker hangs up, and returns io.EOF.
func (l *singleListener) Accept() (conn net.Conn, err error) {
	l.once.Do(func() { conn = l.mailConnection })
	if conn == nil {
		<-l.ctx.Done()
		err = io.EOF
	}
	return conn, err
}

// Addr returns an empty address, as there is no socket.
func (l *singleListener) Addr() net.Addr { return &net.TCPAddr{} }

// statusWriter is an http.ResponseWriter for a mail server. It passes the status on, and drops headers and body.
type statusWriter struct {
	conn     *mailConnection
	status   int
	statuses chan int // gets the status once
}

// Header returns headers that nobody reads.
func (w *statusWriter) Header() http.Header { return http.Header{} }

// WriteHeader keeps the status until Flush.
func (w *statusWriter) WriteHeader(status int) { w.status = status }

// Write drops the body.
func (w *statusWriter) Write(body []byte) (int, error) { return len(body), nil }

// Flush passes the status on, and returns when the mail server has replied, or the worker has hung up.
func (w *statusWriter) Flush() {
	written := w.conn.nextWrite()
	w.statuses <- w.status
	select {
	case <-written:
	case <-w.conn.ctx.Done():
	}
}
