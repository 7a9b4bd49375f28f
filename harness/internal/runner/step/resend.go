package step

import (
	"cmp"
	"context"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Resend is the step that duplicates a client's last HTTP request, with the same headers and body. It simulates a
// redelivered webhook or, while the original is in flight, a concurrent duplicate. The step does not wait, and the
// client never sees the response.
type Resend struct {
	At     yaml.Position `key:"-"`
	Worker yaml.Text     `key:"worker" doc:"The client. Default: the test itself, with the request of its last send."`
	To     yaml.Text     `key:"to" doc:"For a send: the instance that gets the duplicate. Default: that of the original."`
	// Patient disables the 30 s timeout of the original request. Only a search sets it.
	Patient bool
	// Disconnect closes the connection of the original instead of sending a duplicate, so that the client retries. Only a
	// search sets it.
	Disconnect bool
	// InStream first waits until the client has received a part of the response's body. Only a search sets it.
	InStream bool
}

// TargetWorker returns the name of the client.
func (s *Resend) TargetWorker() string { return cmp.Or(s.Worker.Value, history.TestClient.Worker) }

// StoryText says that the client is cut off. A duplicate needs no text, as it is an operation.
func (s *Resend) StoryText() string {
	if s.Disconnect {
		return "loses its connection"
	}
	return ""
}

// Traits returns the step's properties.
func (*Resend) Traits() scenario.Traits { return scenario.NeedsProgress }

// Doc returns the step's description for the language reference.
func (*Resend) Doc() string {
	return "Send a duplicate of a client's last request to another program."
}

// Plan checks that the worker is a client.
func (s *Resend) Plan(p *scenario.Plan) {
	switch {
	case s.Worker.Value == "" && !scenario.State[requests](p).any:
		p.Problemf(s.At, "no earlier step is a send: name the client with worker")
	case s.Worker.Value == "" && s.To.Value != "":
		p.LiveWorker(s.To)
	case s.Worker.Value == "":
	case s.To.Value != "":
		p.Problemf(s.At, "to is only for the duplicate of a send: remove it, or remove worker")
	default:
		planClient(p, s.Worker)
	}
}

// planClient reports a validation error unless the worker is a client: a program with `resends` in system.yaml, whose
// HTTP requests lostreply can send again.
func planClient(p *scenario.Plan, name yaml.Text) {
	worker := p.LiveWorker(name)
	if worker == nil {
		return
	}
	if program, _ := yaml.Get(p.System.Programs, worker.Program); program.Resends == nil {
		p.Problemf(name.At,
			"program %s is not a client: give it `resends` in system.yaml, such as resends: 0", worker.Program)
	}
}

// Do sends the duplicate request.
func (s *Resend) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.InStream {
		if err := fx.AwaitPartOfReply(ctx, s.TargetWorker()); err != nil {
			return nil, err
		}
	}
	if s.Worker.Value == "" {
		return nil, s.resendOwn(ctx, fx)
	}
	worker, err := fx.Worker(s.Worker.Value)
	if err != nil {
		return nil, err
	}
	if s.Disconnect {
		return nil, fixture.Disconnect(worker)
	}
	if err := fixture.Resend(worker); err != nil {
		return nil, err
	}
	if s.Patient {
		fixture.KeepWaiting(worker)
	}
	return nil, nil
}

// resendOwn duplicates or disconnects the request of the last `send` step.
func (s *Resend) resendOwn(ctx context.Context, fx *fixture.Fixture) error {
	sent, err := fx.LastSent()
	if err != nil {
		return err
	}
	if s.Disconnect {
		sent.Disconnect()
		return nil
	}
	if s.Patient {
		sent.KeepWaiting()
	}
	return sent.Duplicate(ctx, cmp.Or(s.To.Value, sent.Name))
}
