package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// HeldEvent names the held event that a step applies to.
type HeldEvent struct {
	Target
	Event yaml.Text `key:"event" doc:"Its held event. Default: the only one."`

	kind       string // of the step, for reports
	breakpoint *scenario.Breakpoint
}

// Plan finds the event's breakpoint.
func (h *HeldEvent) Plan(p *scenario.Plan) {
	h.kind, h.breakpoint = p.Kind, p.TakeBreakpoint(h.At, h.Worker, h.Event)
	if h.breakpoint != nil && h.breakpoint.Address.Event == history.ExitName {
		p.Problemf(h.At, "%s needs a connection, and an exit has none: release it", p.Kind)
	}
}

// Held returns the event's breakpoint.
func (h *HeldEvent) Held() *scenario.Breakpoint { return h.breakpoint }

// Fault is embedded by Fail and Cut. It names a held event, and how many events get the fault.
type Fault struct {
	HeldEvent
	Times int `key:"times" min:"1" doc:"Apply it to this many events of that name in a row. Default: 1."`
}

// apply applies the fault to the held event, and returns when that is done.
func (f *Fault) apply(ctx context.Context, fx *run.Fixture, do func(fault.Target)) ([]report.Entry, error) {
	return nil, fx.Faults.Apply(ctx, f.breakpoint, fault.Action{Name: f.kind, Do: do, Times: f.Times})
}

// Cut is embedded by Sever and Blackhole, which break a connection. If no breakpoint holds the step's event, they take
// the connection of the worker's last event with that name. They break it as soon as no data is in flight on it.
type Cut struct {
	Fault
	unused bool // no event is held
}

// Plan finds the event's breakpoint. If there is none, it checks that the worker can keep an unused connection open.
func (c *Cut) Plan(p *scenario.Plan) {
	c.unused = c.Event.Value != "" && !p.IsHeld(c.Worker, c.Event)
	if !c.unused {
		c.Fault.Plan(p)
		return
	}
	p.ValidateEvent(c.Event)
	if p.LiveWorker(c.Worker) == nil {
		return
	}
	p.MustNotBeScheduled(c.Worker)
	p.ValidateReachable(c.Worker, c.Event)
	c.kind = p.Kind
	if c.Times > 0 {
		p.Problemf(c.At, "worker %s is not held at %s, so there is only one connection to %s: leave times out, or put "+
			"a breakpoint before this fault", c.Worker.Value, c.Event.Value, p.Kind)
	}
	if !p.System.KeepsConnection(c.Event.Value) {
		p.Problemf(c.At, "no connection stays open after %s: put a breakpoint before this fault", c.Event.Value)
	}
}

// cut applies the fault to the connection, and returns when that is done.
func (c *Cut) cut(ctx context.Context, fx *run.Fixture, do func(fault.Connection)) ([]report.Entry, error) {
	if c.unused {
		return nil, fx.Faults.Cut(ctx, c.Worker.Value, c.Event.Value, c.kind, do)
	}
	return c.apply(ctx, fx, func(held fault.Target) { do(held) })
}
