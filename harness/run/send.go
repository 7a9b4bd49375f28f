package run

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"lostreply/harness/scenario"
)

// SentRequest is a request that a step has sent to a worker.
type SentRequest struct {
	*Worker
	label   string        // such as "POST /webhooks"
	replied chan struct{} // closed when reply is valid
	reply   Reply
}

// RememberRequest stores a request under a name, for a later step that waits for its reply.
func (fx *Fixture) RememberRequest(name string, sent *SentRequest) { fx.sentRequests[name] = sent }

// SentRequest returns a request that RememberRequest has stored. The loader has checked the name.
func (fx *Fixture) SentRequest(name string) *SentRequest { return fx.sentRequests[name] }

// Reply is the reply of a worker.
type Reply struct {
	Status int // 0 if no reply came
	Body   string
	Origin string // where the request went, and why no reply came, for messages
}

// Send waits until a worker listens, sends it a request, and returns when the request is written. If the request's
// URL has no host, Send finds the worker's port. Its error is Inconclusive.
func Send(ctx context.Context, worker *Worker, request *http.Request) (*SentRequest, error) {
	conn, err := worker.dialWhenListening(ctx, request.URL)
	if err != nil {
		return nil, Inconclusive{Reason: fmt.Sprintf("%s was not sent: %v", labelOf(request), err), Hints: worker.LastLines()}
	}
	sent, written := sendOnce(worker, request, conn)
	if err := worker.time.await(ctx, written); err != nil {
		return nil, Inconclusive{Reason: fmt.Sprintf("worker %s does not read %s: %v", worker.Name, sent.label, err),
			Hints: worker.LastActivity()}
	}
	return sent, nil
}

// SendEarly sends a request to a worker for a client, and returns at once: see fakes.Server.SendEarly. Its error is
// Inconclusive.
func SendEarly(ctx context.Context, client, worker *Worker, request *http.Request) error {
	var err error
	if request.URL.Host == "" {
		var port string
		port, err = worker.httpPort(ctx)
		request.Host = "localhost:" + port
	}
	address := &url.URL{Host: request.Host}
	port, portErr := strconv.ParseUint(cmp.Or(address.Port(), "80"), 10, 16)
	if err = cmp.Or(err, portErr, client.requireClient()); err != nil {
		return Inconclusive{Reason: fmt.Sprintf("%s was not sent: %v", labelOf(request), err), Hints: worker.LastLines()}
	}
	host := "localhost"
	if definition, _ := worker.system.Programs.Get(worker.Program); definition.Host.Match(address.Hostname(), uint16(port)) {
		host = address.Hostname()
	}
	client.services[otherPrograms].SendEarly(request, client.routeTo(worker.Program, host, uint16(port)))
	return nil
}

// Resend sends a copy of a client's last request, and returns at once. Its error is Inconclusive.
func Resend(client *Worker) error {
	err := client.requireClient()
	if err == nil {
		err = client.services[otherPrograms].Resend()
	}
	if err != nil {
		return Inconclusive{Reason: fmt.Sprintf("nothing was sent again for worker %s: %v", client.Name, err)}
	}
	return nil
}

func (w *Worker) requireClient() error {
	if !w.isPrivate() {
		return errors.New("lostreply sees calls between programs only in a sandbox")
	}
	return nil
}

func labelOf(request *http.Request) string { return request.Method + " " + request.URL.Path }

// sendOnce begins to send a request over a new connection. It never sends the request again, and follows no redirect.
// One goroutine does all the work, so the connection shows when that only waits: see network.Socket.
func sendOnce(worker *Worker, request *http.Request, conn net.Conn) (_ *SentRequest, written <-chan struct{}) {
	sent := &SentRequest{Worker: worker, label: labelOf(request), replied: make(chan struct{})}
	wrote := make(chan struct{})
	go func() {
		defer conn.Close()
		defer close(sent.replied)
		defer context.AfterFunc(worker.fixture.context, func() { _ = conn.Close() })()
		request.Close = true    // a worker that serves one connection at a time would otherwise wait for the next request
		_ = request.Write(conn) // it may reply without reading all
		close(wrote)
		sent.reply = readReply(request, bufio.NewReader(conn))
	}()
	return sent, wrote
}

func readReply(request *http.Request, from *bufio.Reader) Reply {
	reply := Reply{Origin: "sent to " + request.URL.String()}
	_, err := from.Peek(1) // the error of a connection that ends without a reply is then a plain EOF
	for err == nil && reply.Status < http.StatusOK && reply.Status != http.StatusSwitchingProtocols {
		var response *http.Response
		if response, err = http.ReadResponse(from, request); err == nil {
			var body []byte
			body, err = io.ReadAll(response.Body)
			reply.Status, reply.Body = response.StatusCode, string(body)
		}
	}
	if err != nil {
		reply.Status, reply.Origin = 0, reply.Origin+": "+err.Error()
	}
	return reply
}

// Await waits for the reply. If the worker ends or closes the connection, the Reply has Status 0. If the context ends,
// the error is Inconclusive. The argument remedy is advice for the user. It is added to that error if a breakpoint
// holds an event of the worker.
func (sent *SentRequest) Await(ctx context.Context, remedy string) (Reply, error) {
	err := sent.time.await(ctx, sent.replied)
	if err == nil {
		return sent.reply, nil
	}
	reason := fmt.Sprintf("worker %s did not reply to %s: %v", sent.Name, sent.label, err)
	if held := sent.heldAt(); held != "" {
		reason += fmt.Sprintf("; it is held at %s: %s", held, remedy)
	}
	return Reply{}, Inconclusive{Reason: reason, Hints: sent.LastActivity()}
}

// heldAt returns the event at which the worker is held now; empty if there is none.
func (w *Worker) heldAt() string {
	for _, breakpoint := range w.fixture.scenario.Breakpoints() {
		if breakpoint.Address.Worker != w.Name || breakpoint.Address.Incarnation != w.Incarnation {
			continue
		}
		armed := w.fixture.Faults.breakpoints[breakpoint]
		if !isClosed(armed.Done()) && isClosed(armed.Reached()) {
			return breakpoint.Address.String()
		}
	}
	return ""
}

// dialWhenListening waits until the worker listens, and connects to it. If the URL has no host, it adds one: see
// httpPort.
func (w *Worker) dialWhenListening(ctx context.Context, target *url.URL) (conn net.Conn, err error) {
	if target.Host == "" {
		port, err := w.httpPort(ctx)
		if err != nil {
			return nil, err
		}
		target.Scheme, target.Host = "http", "localhost:"+port
	}
	port := cmp.Or(target.Port(), "80")
	err = w.time.Until(ctx, func(ctx context.Context) (bool, error) {
		if w.HasEnded() {
			return false, fmt.Errorf("it ended (%s)", w.Ending())
		}
		var dialErr error
		conn, dialErr = w.network.Dial(ctx, "localhost:"+port)
		return dialErr == nil, nil
	})
	if err != nil {
		return nil, fmt.Errorf("worker %s does not listen on port %s: %w", w.Name, port, err)
	}
	w.MarkActive()
	return conn, nil
}

// httpPort returns the port in `ready` of the worker's program. Without that, it returns the only port on which the
// worker listens.
func (w *Worker) httpPort(ctx context.Context) (string, error) {
	program, _ := w.system.Programs.Get(w.Program)
	if program.Ready != nil && program.Ready.HTTP.Value != "" {
		text, err := scenario.Expand(program.Ready.HTTP.Value, w.values)
		if err != nil {
			return "", err
		}
		ready, err := url.Parse(text)
		if err != nil {
			return "", err
		}
		return cmp.Or(ready.Port(), "80"), nil
	}
	if w.isPrivate() {
		if err := awaitServer(ctx, w); err != nil {
			return "", fmt.Errorf("worker %s can't be reached: %w", w.Name, err)
		}
	}
	var ports []string
	for _, port := range w.peers.listeningPorts(w.router) {
		ports = append(ports, strconv.Itoa(int(port)))
	}
	switch len(ports) {
	case 0:
		return "", fmt.Errorf("can't detect which port worker %s listens on: give the port, as in "+
			"http://localhost:3000/webhooks, or set ready: {http: URL} for program %s", w.Name, w.Program)
	case 1:
		return ports[0], nil
	}
	return "", fmt.Errorf("worker %s listens on ports %s: choose one, as in http://localhost:%s/webhooks",
		w.Name, strings.Join(ports, ", "), ports[0])
}
