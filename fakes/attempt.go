package fakes

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// Attempt records what the sender of one HTTP request to a program receives.
type Attempt struct {
	Gate *fault.Gate
	// Operation is the recorded request, which the attempt updates.
	Operation *history.Operation
	// Timeout starts again at each part of the response. It may be nil.
	Timeout *Timeout
}

// ReadReply reads the final response to a request, and records it. The error is io.EOF if the connection ends without a
// response. A response whose body is cut off is an error too, and no event of the history.
func (a Attempt) ReadReply(conn io.Reader, request *http.Request) (*ClientReply, error) {
	from := bufio.NewReader(conn)
	if _, err := from.Peek(1); err != nil {
		return nil, err
	}
	response, err := http.ReadResponse(from, request)
	for err == nil && response.StatusCode < http.StatusOK && response.StatusCode != http.StatusSwitchingProtocols {
		response, err = http.ReadResponse(from, request)
	}
	if err != nil {
		return nil, err
	}
	a.recordBody(response)
	content, err := io.ReadAll(response.Body)
	if err != nil {
		a.markCut()
		return nil, err
	}
	reply := newClientReply(response, content, a.Operation.Sent)
	op := *a.Operation
	op.Status, op.StandsFor = reply.StatusCode, reply.StandsFor
	op.Reply.Raw = rawReply(reply.StatusCode, reply.Header, content)
	a.Gate.Admit(op, history.Reply)
	return reply, nil
}

// recordBody makes each read of a response's body update the operation's Received.
func (a Attempt) recordBody(response *http.Response) {
	body := &recordedBody{ReadCloser: response.Body, attempt: a}
	body.received = history.Received{Status: response.StatusCode, Encoding: response.Header.Get("Content-Encoding")}
	body.record()
	response.Body = body
}

// markCut records that the body of the response has broken off or stalled, or that a fault has disconnected its sender.
func (a Attempt) markCut() {
	a.Operation.IsCut = true
	a.put()
}

func (a Attempt) put() {
	if a.Operation.ID > 0 { // a sidecar's requests are not recorded
		a.Gate.Put(*a.Operation)
	}
}

// recordedBody is the body of a response that records itself as it is read, since a stream may never end.
type recordedBody struct {
	io.ReadCloser
	attempt  Attempt
	text     strings.Builder // the versions of received share its memory
	began    time.Time       // when the first byte came
	received history.Received
}

// Read implements io.Reader.
func (b *recordedBody) Read(data []byte) (int, error) {
	count, err := b.ReadCloser.Read(data)
	now := b.attempt.Gate.Date()
	if b.text.Len() == 0 {
		b.began = now
	}
	kept := min(count, MaxBodyBytes-b.text.Len())
	b.text.Write(data[:kept])
	b.received.Body = b.text.String()
	b.received.IsTooLong = b.received.IsTooLong || kept < count
	b.received.IsComplete = err == io.EOF
	b.received.Lasted = now.Sub(b.began)
	b.record()
	return count, err
}

func (b *recordedBody) record() {
	if b.attempt.Timeout != nil {
		b.attempt.Timeout.restart()
	}
	b.attempt.Operation.Received = new(b.received)
	b.attempt.put()
}

// Timeout is a client's read timeout of history.ClientTimeout. A stream may last longer, as long as its parts keep coming.
type Timeout struct {
	timer  Timer
	expire func()

	mutex sync.Mutex
	stop  func() bool
}

// StartTimeout returns a Timeout that calls expire at most once.
func StartTimeout(timer Timer, expire func()) *Timeout {
	return &Timeout{timer: timer, expire: expire, stop: timer.After(history.ClientTimeout, expire)}
}

// Stop cancels the timeout, and reports whether it was still pending. It does nothing if t is nil.
func (t *Timeout) Stop() bool {
	if t == nil {
		return false
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.stop()
}

func (t *Timeout) restart() {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.stop() {
		t.stop = t.timer.After(history.ClientTimeout, t.expire)
	}
}
