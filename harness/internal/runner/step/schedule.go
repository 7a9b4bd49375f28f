package step

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Schedule is the step that runs workers in a fixed interleaving. It is for programs that exit by themselves. From a
// worker's start, each of its events is held until its turn. The worker's last schedule step must run it to completion.
type Schedule struct {
	At     yaml.Position  `key:"-"`
	Order  Order          `key:"order" doc:"The turns: a worker's name for one query or call, or a mapping for more."`
	Finish scenario.Names `key:"finish" doc:"Workers that then run until they exit."`

	mustEnd []string // the workers whose last schedule step this is
}

// ScheduleEntry is one turn of a schedule: which worker runs, and up to which event.
type ScheduleEntry struct {
	At     yaml.Position  `key:"-"`
	Worker scenario.Names `key:"worker,required" doc:"The worker to run, or several in turn."`
	Before yaml.Text      `key:"before" most:"limit" doc:"Until it is about to send this event. Default: one query or call."`
	After  yaml.Text      `key:"after" most:"limit" doc:"Until it has the reply to this event, or has ended (exit). Default: one query or call."`
}

// Order lists the turns of a schedule.
type Order []ScheduleEntry

// DecodeStrict decodes a list of names and mappings.
func (o *Order) DecodeStrict(d *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.SequenceNode || len(node.Content) == 0 {
		d.Problem(node, "expected a list, such as [a, b, {worker: a, after: exit}]")
		return
	}
	for _, element := range node.Content {
		entry := ScheduleEntry{At: d.PositionOf(element)}
		if element.Kind == yaml.ScalarNode {
			var name yaml.Text
			if d.Decode(element, &name) {
				entry.Worker = scenario.Names{name}
			}
		} else {
			d.Decode(element, &entry)
		}
		*o = append(*o, entry)
	}
}

// StrictSchema returns the JSON Schema for an order.
func (Order) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"type": "array", "minItems": 1, "items": map[string]any{
		"oneOf": []any{map[string]any{"type": "string"}, g.SchemaOf(ScheduleEntry{})},
	}}
}

// Traits returns the step's properties.
func (*Schedule) Traits() scenario.Traits { return scenario.PlacesFault }

// Doc returns the step's description for the language reference.
func (*Schedule) Doc() string { return "Run workers in a fixed interleaving." }

// Plan checks the order, and marks the workers that must end in this step as ended.
func (s *Schedule) Plan(p *scenario.Plan) {
	if len(s.Order) == 0 && len(s.Finish) == 0 {
		p.Problemf(s.At, "schedule: give order, finish or both")
	}
	var names []string
	ended := map[string]bool{}
	for _, entry := range s.Order {
		entry.plan(p)
		for _, worker := range entry.Worker {
			entry.planWorker(p, worker, ended)
		}
		names = append(names, entry.Worker.Values()...)
	}
	for _, worker := range s.Finish {
		ScheduleEntry{After: yaml.Text{Value: history.ExitName}}.planWorker(p, worker, ended)
	}
	s.mustEnd = nil
	for _, name := range append(names, s.Finish.Values()...) {
		if p.EndsAt(name, s.At) && !slices.Contains(s.mustEnd, name) {
			s.mustEnd = append(s.mustEnd, name)
		}
		p.MarkScheduled(name, s.At)
	}
	for _, name := range append(s.Finish.Values(), s.mustEnd...) {
		if worker := p.Worker(name); worker != nil {
			worker.Alive = false
		}
	}
}

// plan checks the entry's events.
func (e ScheduleEntry) plan(p *scenario.Plan) {
	if e.Before.Value == history.ExitName {
		p.Problemf(e.Before.At, "before can't be exit. Leave before out to let the worker go on by one query or call, "+
			"or write after: exit")
	}
	p.ValidateEvent(e.Before)
	p.ValidateEvent(e.After)
}

// planWorker checks that the worker can proceed. It records in the map `ended` whether this entry lets the worker end.
func (e ScheduleEntry) planWorker(p *scenario.Plan, name yaml.Text, ended map[string]bool) {
	worker := p.LiveWorker(name)
	if worker == nil {
		return
	}
	if ended[name.Value] {
		p.Problemf(name.At, "worker %s has ended earlier in this order", name.Value)
	}
	ended[name.Value] = e.After.Value == history.ExitName
	for _, event := range []yaml.Text{e.Before, e.After} {
		if event.Value != "" {
			p.ValidateReachable(name, event)
		}
	}
	if program, _ := yaml.Get(p.System.Programs, worker.Program); program.Ready != nil && program.Ready.Line == "" {
		p.Problemf(name.At, "worker %s can't be scheduled: its program %s is ready only "+
			"after an event, which the schedule would hold", name.Value, worker.Program)
	}
}

// Do lets workers proceed in the given order. Then it waits for the end of the workers that no later schedule step
// names.
func (s *Schedule) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	for i, entry := range s.Order {
		goal := fixture.Goal{Before: entry.Before.Value, After: entry.After.Value}
		for _, worker := range entry.Worker {
			err := fx.Schedule.Proceed(ctx, worker.Value, goal)
			if inconclusive, ok := errors.AsType[fixture.Inconclusive](err); ok {
				inconclusive.Reason = fmt.Sprintf("entry %d of the order: %s", i+1, inconclusive.Reason)
				return nil, inconclusive
			}
			if err != nil {
				return nil, err
			}
		}
	}
	if err := fx.Schedule.ProceedToEnds(ctx, s.Finish.Values()); err != nil {
		return nil, err
	}
	return s.awaitExits(ctx, fx)
}

// awaitExits waits for the end of each worker whose last schedule step this is. Workers under finish may end with any
// status.
func (s *Schedule) awaitExits(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	var entries []report.Entry
	for _, name := range s.mustEnd {
		if !fx.Schedule.HasEnded(name) {
			return entries, fixture.Inconclusive{
				Reason: fmt.Sprintf("the order never lets worker %s finish", name),
				Hints:  fx.Schedule.WorkerStates(),
			}
		}
		worker, err := fx.Worker(name)
		if err != nil {
			return entries, err
		}
		if slices.Contains(s.Finish.Values(), name) {
			if err := awaitExit(ctx, fx, worker); err != nil {
				return entries, err
			}
			continue
		}
		failures, err := checkExit(ctx, fx, worker, ExitStatuses{0}, s.At)
		entries = append(entries, failures...)
		if err != nil {
			return entries, err
		}
	}
	return entries, nil
}
