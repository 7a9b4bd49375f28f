package draft

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// This file drafts races. A correct program ends a race like one of the two serial orders, or refuses one side with
// nothing done.

// maxPairs limits the races between different jobs, whose number grows with the square of the jobs.
const maxPairs = 10

const byHand = "write the race by hand: see docs/guides/RECIPES.md#a-race"

// race is a pair of jobs to run concurrently. Both are the same in the race of a job with itself.
type race struct {
	first, second *drafter
	// isRepeat gives both sides the same number, as when a single-use link is opened twice. Such a race is drafted only
	// if the second side is refused. Otherwise it adds nothing to the duplicates of the job's search.
	isRepeat bool
}

// racesOf returns the race of each job with itself, and those of the first maxPairs pairs of jobs that share data.
func racesOf(all []*drafter) (races []candidate) {
	all = items.Filter(all, func(d *drafter) bool { return d.job.canRace() })
	for _, d := range all {
		// The same request again is a duplicate. If a serial order does its work twice, that is no valid outcome.
		if d.job.DiffersEachTime() || len(d.first.requests()) == 0 {
			races = append(races, candidate{nameOf(d.job.subject(), "race"), race{first: d, second: d}.write})
		}
		if d.job.Requests && !d.job.Once && d.mayRefuseRepeat() {
			races = append(races, candidate{nameOf(d.job.subject(), "twice race"), race{d, d, true}.write})
		}
	}
	limit := len(races) + maxPairs
	for i, first := range all {
		for _, second := range all[i+1:] {
			isInOrder := first.job.follows(second.job) || second.job.follows(first.job)
			sharesData := first.changesDataOf(second) || second.changesDataOf(first)
			if sharesData && !isInOrder && !first.job.Once && len(races) < limit {
				name := nameOf(first.job.subject(), second.job.subject(), "race")
				races = append(races, candidate{name, race{first: first, second: second}.write})
			}
		}
	}
	return races
}

// canRace reports whether one step gives the programs the job.
func (j Job) canRace() bool {
	if j.Once {
		return len(j.Programs) == 1
	}
	return j.HasSQL() != (j.Command != "") && !j.IsSlow
}

func (j Job) follows(other Job) bool {
	return slices.ContainsFunc(j.After, func(earlier Job) bool { return earlier.Name == other.Name })
}

// mayRefuseRepeat reports whether the job has a request that a correct program may refuse the second time. A DELETE is
// idempotent (RFC 9110, section 9.2.2), so two concurrent ones may both succeed.
func (d *drafter) mayRefuseRepeat() bool {
	request := d.decisiveRequest(d.first)
	return request != nil && request[0].Verb != http.MethodDelete
}

// work returns the operations of a run after the job's predecessors.
func (r *run) work() history.History {
	after := r.Marked(PreparedMark).After
	return r.Where(func(op *history.Operation) bool { return op.Request.Sequence > after })
}

// changesDataOf reports whether the job writes a table or a key that the other job uses. Two jobs that only insert into
// a table don't conflict.
func (d *drafter) changesDataOf(other *drafter) bool {
	isRoutine, used := d.Restart.Heartbeats(), other.first.work()
	return d.first.work().Any(func(op *history.Operation) bool {
		if op.Kind != history.Query || !op.HasChanged() || isRoutine[op.Shape()] {
			return false
		}
		return used.Any(func(its *history.Operation) bool {
			isShared := slices.ContainsFunc(op.Writes, its.Mentions) || slices.Contains(op.Keys(), its.Item)
			return its.To == op.To && isShared && (op.Verb != "insert" || its.Verb != "insert") && !isRoutine[its.Shape()]
		})
	})
}

func (r race) isOfTwoNumbers() bool {
	return r.first == r.second && !r.isRepeat && r.first.job.DiffersEachTime()
}

// write runs the serial orders, and drafts the race.
func (r race) write() (_ *file, whyNot string) {
	prepare, sides := r.steps()
	steps := withSides(prepare, sides[0], sides[1])
	orders, err := r.observe(prepare, sides)
	if err != nil {
		return nil, "when one side runs after the other, " + err.Error() +
			"\nLet the job end even if it is refused, and not wait for a result. Or " + byHand
	}
	if r.isRepeat && !slices.ContainsFunc(orders[0].requests(), hasFailed) {
		return nil, "" // most jobs may be repeated
	}
	faults := r.first.faultsIn(orders[0], steps, faultkind.Race, faultkind.LateCommit)
	needsOneJob := func(f plan.Planned) bool { return f.FaultID == "commit-after-delivery" }
	kinds := kindsOf(items.Without(faults, needsOneJob))
	if !slices.Contains(kinds, faultkind.Race) {
		return nil, "its sides only submit work, which the programs do later\nTo race that work, " + byHand
	}
	f := &file{title: r.title(), faults: scenario.Search{Only: names(kinds...)}, steps: steps}
	f.checks, f.outcomes = withoutCommonChecks(r.outcomes(orders, sides))
	if !f.hasCheck() {
		return nil, "its runs have no call or row that a draft is sure of\nTo say what must hold, " + byHand
	}
	if slices.ContainsFunc(orders, (*run).hasFailedCommand) {
		for _, side := range sides {
			switch action := side.Action.(type) {
			case *step.Submit:
				action.Exit = exitStatuses(orders...)
			case *step.Run:
				action.Exit = exitStatuses(orders...)
			}
		}
	}
	return f, ""
}

func withSides(prepare []scenario.Step, sides ...scenario.Step) []scenario.Step {
	both := scenario.Step{Kind: "concurrently", Action: &step.Concurrently{Sides: sides}}
	return append(slices.Clip(prepare), both, mark(endMark))
}

// observe runs the sides in both orders, or in one if they do the same.
func (r race) observe(prepare, sides []scenario.Step) ([]*run, error) {
	orders := make([]*run, 1)
	if r.first != r.second || r.isOfTwoNumbers() && !r.first.job.Once && !reflect.DeepEqual(sides[0], sides[1]) {
		orders = append(orders, nil)
	}
	var running errgroup.Group
	for i := range orders {
		running.Go(func() (err error) {
			orders[i], err = r.first.observe(withSides(prepare, sides[i], sides[1-i]))
			return err
		})
	}
	return orders, running.Wait()
}

func (r race) title() string {
	subject := "the " + r.first.job.description()
	switch {
	case r.isRepeat:
		return subject + " is submitted twice at once, and one is refused"
	case r.first == r.second:
		return subject + " races with another"
	}
	return subject + " races with the " + r.second.job.description()
}

// ending is how a race may end: like a run, in which some sides are refused.
type ending struct {
	name string
	run  *run
	// refused lists the possible sets of refused sides, each as their names with commas between them.
	refused []string
	// needsRace is true if no serial order ends like that.
	needsRace bool
	checks    []check
}

// outcomes returns the valid outcomes of the race, given its serial orders.
func (r race) outcomes(orders []*run, sides []scenario.Step) (outcomes []outcome) {
	workers := []string{r.workerOf(sides[0]), r.workerOf(sides[1])}
	var clients []string
	for i, d := range []*drafter{r.first, r.second} {
		if d.isClient() {
			clients = append(clients, workers[i])
		}
	}
	endings := r.endings(orders, workers, clients)
	var merged []*ending
	for _, e := range endings {
		e.checks = r.checksOf(e, endings)
		at := slices.IndexFunc(merged, func(other *ending) bool { return reflect.DeepEqual(other.checks, e.checks) })
		if at < 0 {
			merged = append(merged, e)
			continue
		}
		same := merged[at]
		same.refused = slices.Compact(slices.Sorted(slices.Values(append(same.refused, e.refused...))))
		if same.needsRace {
			same.name = "one is refused"
		} else if !e.needsRace {
			same.name = "either order"
		}
	}
	for _, e := range merged {
		if len(clients) > 0 {
			e.checks = append([]check{refusedSides(clients, e)}, e.checks...)
		}
		outcomes = append(outcomes, outcome{name: e.name, checks: e.checks})
	}
	return outcomes
}

// endings returns the serial orders. If a client's side succeeds as the second, it adds the run without that side.
func (r race) endings(orders []*run, workers, clients []string) (serial []*ending) {
	var alone []*ending
	for i := range workers {
		order, own, other := orders[i%len(orders)], workers[i], workers[1-i]
		refused := items.Filter(sendersOf(items.Filter(order.requests(), hasFailed)), func(worker string) bool {
			return slices.Contains(clients, worker)
		})
		if i >= len(orders) && len(refused) == 1 { // the same run, with the names exchanged
			refused = items.Without(workers, func(worker string) bool { return worker == refused[0] })
		}
		serial = append(serial, &ending{name: own + " first", run: order, refused: []string{strings.Join(refused, ",")}})
		// The run without the second side is the beginning of this one, unless a later timer has a part in the work.
		second := workers[1-i%len(orders)]
		at := slices.IndexFunc(order.requests(), func(each history.ClientRequest) bool { return each[0].Worker == second })
		if len(refused) == 0 && slices.Contains(clients, other) && at >= 0 && r.first.isDoneAtEnd(order) {
			before := order.until(order.markBefore(order.requests()[at][0]))
			alone = append(alone, &ending{name: other + " is refused", run: before, refused: []string{other}, needsRace: true})
		}
	}
	return append(serial, alone...)
}

// checksOf returns the enabled checks of an ending. They also say what it lacks of the others.
func (r race) checksOf(e *ending, all []*ending) (checks []check) {
	own := r.quantities(e.run)
	for _, other := range all {
		for _, q := range r.quantities(other.run) {
			isCovered := func(each quantity) bool {
				return each.measure == inState && each.group == q.group && slices.Equal(each.columns(), q.columns())
			}
			if q.measure != inState || !slices.ContainsFunc(own, isCovered) {
				own = withQuantity(own, q)
			}
		}
	}
	for _, q := range own {
		if r.isOfTwoNumbers() && !e.needsRace && !r.first.job.Once {
			checks = append(checks, r.first.restateForTwo(e.run, q, false)...)
		} else {
			checks = append(checks, r.first.restate(e.run, q, e.run.value(q), false)...)
		}
	}
	checks = items.Filter(checks, isEnabled)
	slices.SortStableFunc(checks, func(a, b check) int { // so that equal outcomes compare equal
		return strings.Compare(flow(a), flow(b))
	})
	return checks
}

// quantities returns what both sides have changed in a run, without the values that vary in either job.
func (r race) quantities(order *run) []quantity {
	both := *r.first
	both.varying = func() variation {
		v := variation{}
		for _, each := range []variation{r.first.varying(), r.second.varying()} {
			for name, varies := range each {
				v[name] = v[name] || varies
			}
		}
		return v
	}
	return both.own(order)
}

// isClient reports whether the job only sends requests that may be refused.
func (d *drafter) isClient() bool {
	requests := d.first.requests()
	return len(requests) > 0 && !slices.ContainsFunc(requests, d.isWebhook) && !slices.ContainsFunc(requests, hasFailed)
}

// refusedSides returns the check of which clients get an error in an ending.
func refusedSides(clients []string, e *ending) check {
	c := check{
		Title: "the sides that get an error", Of: "requests",
		Never: fmt.Sprintf("select coalesce(group_concat(distinct sender), '') as failed from requests\n"+
			"where %s and outcome <> 'acknowledged' having not %s", isOneOf("sender", clients), isOneOf("failed", e.refused)),
	}
	if e.needsRace {
		c.Never += "\nor not exists (select * from fault)"
	}
	return c
}

// withoutCommonChecks returns the checks that all outcomes have, and the outcomes without them. If one has no other
// check, it holds whenever another does, and none is returned.
func withoutCommonChecks(outcomes []outcome) (common []check, others []outcome) {
	has := func(checks []check, c check) bool {
		return slices.ContainsFunc(checks, func(other check) bool { return reflect.DeepEqual(c, other) })
	}
	common = items.Filter(outcomes[0].checks, func(c check) bool {
		return !slices.ContainsFunc(outcomes, func(each outcome) bool { return !has(each.checks, c) })
	})
	for _, each := range outcomes {
		if each.checks = items.Without(each.checks, func(c check) bool { return has(common, c) }); len(each.checks) == 0 {
			return common, nil
		}
		others = append(others, each)
	}
	return common, others
}

// workerOf returns the name of the worker that runs a side, or the job's name if it has none.
func (r race) workerOf(side scenario.Step) string {
	for _, each := range scenario.Expanded(r.first.System, []scenario.Step{side}) {
		if run, isRun := each.Action.(*step.Run); isRun {
			return run.As[0].Value
		}
	}
	if submit, isSubmit := side.Action.(*step.Submit); isSubmit && submit.N < 2 {
		return submit.Job.Value
	}
	return "other"
}

// steps returns the steps that prepare the race, and its two sides.
func (r race) steps() (prepare, sides []scenario.Step) {
	j, system := r.first.job, r.first.System
	if j.Once {
		for _, name := range []string{"first", "second"} {
			sides = append(sides, scenario.Step{Kind: "run", Action: &step.Run{Program: text(j.Programs[0]), As: names(name)}})
		}
		return append(j.submit(system, 1), mark(submittedMark), mark(PreparedMark)), sides
	}
	prepare = j.starts() // the search adds a second instance by itself
	numbers := []int{1, 1}
	if r.isOfTwoNumbers() {
		numbers[1] = 2
	}
	for i, d := range []*drafter{r.first, r.second} {
		prepare = d.withPredecessors(prepare, numbers[i])
		side := d.job.submit(system, numbers[i])[0]
		if submit, isSubmit := side.Action.(*step.Submit); isSubmit && d.job.Command != "" {
			if i == 1 && r.first == r.second && numbers[1] == 1 {
				submit.As = text("again")
			}
			if d.isClient() { // so that its first response is its last
				submit.Retry = new(false)
			}
		}
		sides = append(sides, side)
	}
	return append(prepare, mark(PreparedMark)), sides
}

// withPredecessors appends the predecessors of the job with the number n to some steps, unless they are there.
func (d *drafter) withPredecessors(steps []scenario.Step, n int) []scenario.Step {
	for _, earlier := range d.job.After {
		submits := earlier.submit(d.System, 1)
		if earlier.DiffersEachTime() {
			submits = earlier.submit(d.System, n)
		}
		for _, submit := range submits {
			if !slices.ContainsFunc(steps, func(other scenario.Step) bool { return reflect.DeepEqual(other, submit) }) {
				steps = append(steps, submit, rest())
			}
		}
	}
	return steps
}
