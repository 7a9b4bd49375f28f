package step

import (
	"context"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/property"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Probe finds out what the checks under `expect` would not notice. It evaluates them before each change of a run without a
// fault, and on histories in which a call is dropped or repeated. That disturbs the run, so nothing else may judge it.
type Probe struct {
	// Before has the results just before each operation that may change data, by its ID. It lacks those that are unknown.
	Before map[int]Moment

	fx          *fixture.Fixture
	tables      map[string][]string // by query
	last        Moment
	evaluations int
}

// Moment is what the checks say about a state that a run passes through.
type Moment struct {
	// Holds is true if the checks would pass if the programs changed nothing more, but sent the same responses.
	Holds bool
	// AllApply is true if each check holds, has rows in its `of`, and does not depend on what the clients get.
	AllApply bool
}

const (
	// maxEvaluations bounds the cost of a long backlog.
	maxEvaluations = 1000
	// evaluationTimeout ends the probe if a held program has locked a table that a check reads.
	evaluationTimeout = 30 * time.Second
)

// NewProbe begins to evaluate the checks before each change between two times of the run. Call it before the first step.
func NewProbe(ctx context.Context, fx *fixture.Fixture, from, to time.Duration) *Probe {
	p := &Probe{Before: map[int]Moment{}, fx: fx, tables: map[string][]string{}}
	fx.IsProbed = true
	if hasProgram(fx.Scenario().Expect) { // it may notice anything, and runs only at the horizon
		return p
	}
	fx.BeforeChanges(ctx, from, to, func(op *history.Operation, isNew bool) {
		if isNew {
			p.last = p.evaluate(ctx)
		}
		p.Before[op.ID] = p.last
	})
	return p
}

// evaluate returns what the checks say now.
func (p *Probe) evaluate(ctx context.Context) Moment {
	p.evaluations++
	if p.evaluations > maxEvaluations {
		return Moment{}
	}
	ctx, cancel := p.fx.Time.WithDeadline(ctx, evaluationTimeout)
	defer cancel()
	now := Moment{Holds: true, AllApply: true}
	for _, each := range p.expectations() {
		if p.onlyReadsResponses(each) {
			now.AllApply = false
			continue
		}
		own := p.evaluateOutcomes(ctx, each)
		now.Holds, now.AllApply = now.Holds && own.Holds, now.AllApply && own.AllApply
		if !now.Holds {
			break
		}
	}
	if ctx.Err() != nil {
		p.evaluations = maxEvaluations
	}
	return now
}

// evaluateOutcomes returns the best result among some lists of checks, of which one must hold.
func (p *Probe) evaluateOutcomes(ctx context.Context, outcomes [][]*Check) (best Moment) {
	for _, checks := range outcomes {
		lines, err := evaluateNow(ctx, p.fx, checks)
		if err != nil || !allPass(lines) {
			continue
		}
		isVacuous := slices.ContainsFunc(lines, func(line check.Line) bool { return line.Vacuous != "" })
		best.Holds = true
		if !isVacuous && !slices.ContainsFunc(checks, p.readsResponses) {
			best.AllApply = true
		}
	}
	return best
}

// expectations returns the outcomes of each step under `expect` that checks something, with each invariant on its own.
func (p *Probe) expectations() (all [][][]*Check) {
	for _, each := range p.fx.Scenario().Expect {
		if c, isCheck := each.Action.(*Check); isCheck && c.Invariants.Value == scenario.AllInvariants {
			for _, name := range yaml.Names(p.fx.System().Invariants) {
				all = append(all, [][]*Check{{{Invariants: yaml.Text{Value: name}}}})
			}
		} else if outcomes := outcomesOf(each); len(outcomes) > 0 {
			all = append(all, outcomes)
		}
	}
	return all
}

// definitionsOf returns a check, or the invariants that it names in the form of checks.
func (p *Probe) definitionsOf(c *Check) (all []*Check) {
	if c.Invariants.Value == "" {
		return []*Check{c}
	}
	for _, each := range p.fx.System().Invariants.Entries {
		if c.Invariants.Value == scenario.AllInvariants || c.Invariants.Value == each.Name {
			i := each.Value
			all = append(all, &Check{Subject: i.Subject, Comparison: i.Expected(), Never: i.Never, Of: i.Of})
		}
	}
	return all
}

// tablesOf returns the tables that the queries of a check read.
func (p *Probe) tablesOf(c *Check) (all []string) {
	for _, query := range []string{c.Never.Value, c.Of.Value} {
		if _, isKnown := p.tables[query]; !isKnown {
			p.tables[query] = property.Query(scenario.WithSampleCaptures(query)).Tables()
		}
		all = append(all, p.tables[query]...)
	}
	return all
}

func isOfResponses(table string) bool { return table == "requests" || table == "attempts" }

// readsResponses reports whether a check depends on what the clients get, or on how a command ends.
func (p *Probe) readsResponses(c *Check) bool {
	return slices.ContainsFunc(p.definitionsOf(c), func(c *Check) bool {
		return c.Requests.Value != "" || len(c.Worker) > 0 || slices.ContainsFunc(p.tablesOf(c), isOfResponses)
	})
}

// onlyReadsResponses reports whether an expectation is a single check that no lost change can fail.
func (p *Probe) onlyReadsResponses(outcomes [][]*Check) bool {
	c := outcomes[0][0]
	if len(outcomes) > 1 || !p.readsResponses(c) {
		return false
	}
	isOfState := func(table string) bool { return !isOfResponses(table) && table != "fault" }
	return !slices.ContainsFunc(p.tablesOf(p.definitionsOf(c)[0]), isOfState)
}

// ComparesResponses reports whether a check relates the responses to the state. Moment.Holds then means nothing until the
// last request has its response.
func (p *Probe) ComparesResponses() bool {
	return slices.ContainsFunc(items.Without(p.expectations(), p.onlyReadsResponses), func(outcomes [][]*Check) bool {
		return slices.ContainsFunc(slices.Concat(outcomes...), p.readsResponses)
	})
}

// HoldsWith reports whether all checks hold on the current state with another history.
func (p *Probe) HoldsWith(ctx context.Context, h history.History) (holds bool) {
	p.fx.WithHistory(h, func() {
		fails := func(outcomes [][]*Check) bool { return !p.evaluateOutcomes(ctx, outcomes).Holds }
		holds = !slices.ContainsFunc(p.expectations(), fails)
	})
	return holds
}

// HasLowerBound reports whether a check counts the calls of a name, such as "stripe.pay", and allows more than its minimum.
func (p *Probe) HasLowerBound(service, call string) bool {
	isOpen := func(a scenario.Amount) bool { return a.Max == nil || *a.Max > a.Min }
	var all []*Check
	for _, c := range ChecksIn(p.fx.Scenario().Expect) {
		all = append(all, p.definitionsOf(c)...)
	}
	return slices.ContainsFunc(all, func(c *Check) bool {
		subject := c.Journal.Value + c.Effects.Value
		if c.Count == nil || subject != service && subject != scenario.CallName(service, call) {
			return false
		}
		if c.Count.ByName == nil {
			return isOpen(c.Count.Amount)
		}
		return slices.ContainsFunc(c.Count.ByName.Entries, func(e yaml.Entry[scenario.Amount]) bool { return isOpen(e.Value) })
	})
}
