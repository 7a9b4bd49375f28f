package judge

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// This file words what core.Model.CheckNext finds.

func (c *comparison) wordNext(e *entry) core.Role {
	f, name := e.d.Want, e.d.Field
	with := core.State{}
	if name != "" {
		with[name] = f.Final()[name]
	}
	e.Expectation = c.counting(c.All, f.Group, with)
	if e.d.Check == core.Rejected {
		call := c.History.Where(func(op *history.Operation) bool { return op.Call != nil && op.Call.Rejected }).Operations[0]
		e.Kind, e.Shape, e.Money = Lost, Unpaid, c.HasAmounts(call.Names[0])
		e.Text = fmt.Sprintf(
			"%s refuses the call for good, but %s is %s",
			call.Server,
			f.Name(name),
			shown(c.last(f, name)),
		)
		if e.Expectation.Count--; c.IsGenerated(f.Group, name) {
			e.Expectation = c.counting(c.All, f.Group, core.State{name: ""})
			e.Expectation.Count++
		}
		// Beside other calls, this one may be a mere receipt.
		if calls := filter(
			c.OfJob(c.Usual),
			func(f *core.Fact) bool { return f.Call != nil },
		); c.states[field{f.Group, name}] &&
			(e.Money || len(calls) == 1) {
			return core.Result
		}
		return c.Known.Of(f.Place, e.Name)
	}
	e.Kind, e.Shape, e.Name, e.Text = Stuck, Blocks, f.Name(
		name,
	), fmt.Sprintf(
		"the next %s is never done: it gets no %s",
		c.Noun,
		nounOf(f),
	)
	if e.Expectation.Count, e.Expectation.OrMore = e.Expectation.Count+1, true; name != "" {
		e.Text = fmt.Sprintf("the next %s is never done: %s stays as it was", c.Noun, f.Name(name))
	} else if f.Final() == nil {
		e.Text, e.Expectation = fmt.Sprintf(
			"the next %s is never done: its %s is not removed",
			c.Noun,
			nounOf(f),
		), Expectation{}
	}
	switch {
	case name == "":
		return c.roleOfFact(f)
	case c.states[field{f.Group, name}]:
		return core.Result
	}
	return c.roleOfField(f, f, name)
}

// judgeNext lets the worst thing that the next job lacks stand for all.
func (c *comparison) judgeNext() {
	slices.SortStableFunc(c.found, func(a, b entry) int {
		if (a.Topic == 0) != (b.Topic == 0) {
			return int(a.Topic - b.Topic)
		}
		return Compare(a.Harm, b.Harm)
	})
	if first := c.found[0]; first.Topic == 0 {
		c.subsume(func(e entry) bool { return e.Shape == first.Shape && e.d != first.d })
	}
}
