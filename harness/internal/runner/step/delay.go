package step

import (
	"context"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
)

// Delay is the step that releases a held request after some time, as if its connection were slow to open. If the worker
// exits meanwhile, the request is lost.
type Delay struct {
	HeldEvent
	By time.Duration `key:"by,required" min:"1" doc:"How long the connection takes."`
}

// Traits returns the step's properties.
func (*Delay) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Delay) Doc() string {
	return "Delay a held request, as a slow connection does. It is lost if the worker ends meanwhile."
}

func (*Delay) hasOwnDeadline() bool { return true }

// Plan checks that a request is held.
func (s *Delay) Plan(p *scenario.Plan) {
	if s.HeldEvent.Plan(p); s.breakpoint != nil && s.breakpoint.Address.Phase == history.Reply {
		p.Problemf(s.At, "delay works only on a request: use phase: request in the breakpoint")
	}
}

// Do lets the time pass, and then releases or drops the request.
func (s *Delay) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	worker, err := fx.Worker(s.Worker.Value)
	if err == nil {
		err = fx.Pass(ctx, s.By)
	}
	if err != nil {
		return nil, err
	}
	action := fault.Release()
	if worker.HasEnded() {
		action = fault.Action{Name: s.kind, Do: fault.Target.Sever}
	}
	return nil, fx.Faults.Apply(ctx, s.breakpoint, action)
}
