package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/fixture"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/yaml"
)

// HeldEvent is the held event that a step acts on.
type HeldEvent struct {
	Target
	Event yaml.Text `key:"event" doc:"Its held event. Default: the only one."`

	kind       string // of the step, for reports
	breakpoint *scenario.Breakpoint
}

// Plan finds the event's breakpoint.
func (h *HeldEvent) Plan(p *scenario.Plan) {
	h.kind, h.breakpoint = p.Kind, p.TakeBreakpoint(h.At, h.Worker, h.Event)
	if h.breakpoint != nil && h.breakpoint.Address.Event == fault.ExitName {
		p.Problemf(h.At, "%s acts on a connection, and an exit has none: release it", p.Kind)
	}
}

// Held returns the event's breakpoint.
func (h *HeldEvent) Held() *scenario.Breakpoint { return h.breakpoint }

// Fault is embedded by all faults. It names a held event, and how many events get the fault.
type Fault struct {
	HeldEvent
	Times int `key:"times" min:"1" doc:"Apply it to this many events of that name in a row. Default: 1."`
}

// act applies the fault to the held event, and returns when that is done.
func (f *Fault) act(
	ctx context.Context, on *fixture.Fixture, apply func(fault.Target),
) ([]report.Entry, error) {
	return nil, on.Act(ctx, f.breakpoint, fault.Action{Name: f.kind, Do: apply, Times: f.Times})
}

// Cut is embedded by Sever and Blackhole, which act on a connection. Without a breakpoint, they act on the idle
// connection that the worker's last event of that name used.
type Cut struct {
	Fault
	idle bool
}

// Plan finds the event's breakpoint. If there is none, it checks that the worker can keep an idle connection.
func (c *Cut) Plan(p *scenario.Plan) {
	if c.idle = c.Event.Value != "" && !p.IsHeld(c.Worker, c.Event); !c.idle {
		c.Fault.Plan(p)
		return
	}
	p.ValidateEvent(c.Event)
	if p.LiveWorker(c.Worker) == nil {
		return
	}
	p.MustNotBeScheduled(c.Worker)
	p.ValidateReachable(c.Worker, c.Event)
	if c.kind = p.Kind; c.Times > 0 {
		p.Problemf(c.At, "worker %s is not held at %s, so there is only one connection to %s: leave times out, or put "+
			"a breakpoint before this fault", c.Worker.Value, c.Event.Value, p.Kind)
	}
	if !p.System.KeepsConnection(c.Event.Value) {
		p.Problemf(c.At, "no connection stays open after %s: put a breakpoint before this fault", c.Event.Value)
	}
}

// cut applies the fault to the connection, and returns when that is done.
func (c *Cut) cut(
	ctx context.Context, on *fixture.Fixture, apply func(fault.Connection),
) ([]report.Entry, error) {
	if c.idle {
		return nil, on.Cut(ctx, c.Worker.Value, c.Event.Value, c.kind, apply)
	}
	return c.act(ctx, on, func(held fault.Target) { apply(held) })
}
