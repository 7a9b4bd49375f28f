package run

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"

	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// awaitReady waits until a started worker is ready, as `ready` of its program says. A sidecar without `ready` is ready
// when it listens on a port.
func awaitReady(ctx context.Context, worker *Worker, program *scenario.Program) error {
	ready := program.Ready
	if ready == nil && program.Sidecar {
		ready = &scenario.Ready{Listens: true}
	}
	if ready == nil {
		return nil
	}
	var err error
	if (ready.Listens || ready.HTTP.Value != "") && worker.isPrivate() {
		err = awaitServer(ctx, worker)
	}
	switch {
	case err != nil || ready.Listens:
	case ready.Line != "":
		if err = worker.AwaitLine(ctx, ready.Line); err != nil {
			err = fmt.Errorf("it printed no line with %q: %w", ready.Line, err)
		}
	case ready.Event != "":
		err = awaitEvent(ctx, worker, ready.Event)
	default:
		err = awaitHTTP(ctx, worker, ready.HTTP.Value)
	}
	if err != nil {
		return Inconclusive{
			Reason: fmt.Sprintf("worker %s did not become ready: %v", worker.Name, err),
			Hints:  worker.LastLines(),
		}
	}
	worker.MarkActive()
	return nil
}

// awaitServer waits until a worker listens on a port.
func awaitServer(ctx context.Context, worker *Worker) error {
	select {
	case <-worker.listening:
		return nil
	case <-worker.ended:
		return fmt.Errorf("it ended (%s) before it listened on any port", worker.Ending())
	case <-ctx.Done():
		return fmt.Errorf("it is not listening on any port: %w", context.Cause(ctx))
	}
}

func awaitEvent(ctx context.Context, worker *Worker, name string) error {
	id := worker.id()
	wanted := func(e history.Event) bool { return e.WorkerID == id && e.Has(name) }
	happened := func() bool { return slices.ContainsFunc(worker.History().Events(), wanted) }
	next := worker.fixture.gate.Watch(wanted)
	if happened() {
		return nil
	}
	select {
	case <-next:
	case <-worker.ended:
	case <-ctx.Done():
		return fmt.Errorf("no event %s: %w", name, context.Cause(ctx))
	}
	if !happened() {
		return fmt.Errorf("it ended (%s) before event %s", worker.Ending(), name)
	}
	return nil
}

// oneShotClient returns a client that closes each connection after the reply. A worker that serves one connection at a
// time would otherwise wait forever for its next request.
func oneShotClient(worker *Worker) *http.Client {
	return &http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return worker.network.Dial(ctx, address)
		},
	}}
}

func awaitHTTP(ctx context.Context, worker *Worker, url string) error {
	url, err := scenario.Expand(url, worker.values)
	if err != nil {
		return err
	}
	last, client := "no reply yet", oneShotClient(worker)
	err = clock.Until(ctx, func(ctx context.Context) (bool, error) {
		if worker.HasEnded() {
			return false, fmt.Errorf("it ended: %s", worker.Ending())
		}
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return false, err
		}
		response, err := client.Do(request)
		if err != nil {
			if ctx.Err() == nil { // if the deadline cut this request short, the previous reply is more useful
				last = err.Error()
			}
			return false, nil
		}
		last = response.Status
		return response.StatusCode/100 == 2, response.Body.Close()
	})
	if err != nil {
		return fmt.Errorf("GET %s: %w (last: %s)", url, err, last)
	}
	return nil
}
