package try

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/check"
)

// baseline is the final state of a run without a fault. Each attack is compared with one.
type baseline struct {
	expected []expectation
	crashed  []string // workers that crash even without a fault
	ended    []string // workers that exit with status 0
	commits  int      // of the program that adds a job, when it ran last
}

func (t *trial) newBaseline(r *run) baseline {
	return baseline{t.expectations(r), r.crashed(), r.ended(), r.commits}
}

// expectation checks a call or a view against the baseline.
type expectation struct {
	text string // as written in a scenario
	call string // stripe.pay; empty for a view
	want int    // the expected number of effects
	view view
	left []any // the values of the view
}

// name is the name of the call or view.
func (e *expectation) name() string { return cmp.Or(e.call, e.view.name) }

// expect learns how to tell that the work is done: it keeps the values on which two runs agree.
func (t *trial) expect(ctx context.Context) error {
	var repeat run
	var group errgroup.Group
	group.Go(func() error { t.before = t.watch(ctx, t.job); return nil })
	group.Go(func() error { repeat = t.watch(ctx, t.job, t.workers()...); return nil })
	_ = group.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	for _, each := range viewsOf(&t.before, &t.busy, &repeat) {
		if !each.onlyRecordsStarts(&t.beforeQuiet, &t.quiet, &t.busy) {
			t.views = append(t.views, each)
			t.system.facts = append(t.system.facts, fact{each.name, each.reads()})
		}
	}
	for _, call := range append(t.busy.callsWithEffect(), repeat.callsWithEffect()...) {
		if !t.timed[call] && (t.busy.effects(call) != repeat.effects(call) || slices.Contains(t.quiet.callsWithEffect(), call)) {
			t.timed[call] = true
			t.notTested = append(t.notTested, "how often your worker calls "+call+" (it looks like a heartbeat)")
		}
	}
	notCalled := func(s service) bool { return len(t.busy.calls[s.name]) == 0 }
	t.system.services = slices.DeleteFunc(t.system.services, notCalled)
	t.normal = t.newBaseline(&t.busy)
	if len(t.normal.expected) == 0 {
		return stop("two runs of your worker have no result in common, so there is nothing to compare")
	}
	return t.save()
}

// expectations returns the checks that a run without a fault yields: the count of each call, and each view.
func (t *trial) expectations(r *run) []expectation {
	var all []expectation
	for _, call := range r.callsWithEffect() {
		if t.timed[call] {
			continue
		}
		counted := "effects"
		if service, _, _ := strings.Cut(call, "."); r.countsRepeats(service) {
			counted = "acceptances"
		}
		want := r.effects(call)
		all = append(all, expectation{
			text: fmt.Sprintf("{journal: %s, count: {%s: %d}}", call, counted, want), call: call, want: want,
		})
	}
	for _, each := range t.views {
		left := each.values(r)
		written := make([]string, len(left))
		for i, value := range left {
			written[i] = yamlValue(value)
		}
		all = append(all, expectation{
			text: fmt.Sprintf("{fact: %s, set: [%s]}", each.name, strings.Join(written, ", ")), view: each, left: left,
		})
	}
	return all
}

// yamlValue is a value of a table as a scenario expects it.
func yamlValue(value any) string {
	switch v := value.(type) {
	case nil:
		return "null"
	case string:
		return scalar(v)
	case check.Number:
		return string(v)
	}
	return fmt.Sprint(value)
}

// setting lists the extras of a run, beyond the worker and its job. They change the final state even without a fault.
type setting struct {
	twins, overtakes bool // as in act
	later            bool // as in followUp
}

// baseline returns the baseline for a setting. Each setting runs only once.
func (t *trial) baseline(ctx context.Context, in setting) (baseline, error) {
	if in == (setting{}) {
		return t.normal, nil
	}
	t.mutex.Lock()
	find := t.baselines[in]
	if find == nil {
		find = sync.OnceValues(func() (baseline, error) { return t.findBaseline(ctx, in) })
		t.baselines[in] = find
	}
	t.mutex.Unlock()
	return find()
}

func (t *trial) findBaseline(ctx context.Context, in setting) (baseline, error) {
	noFault := attack{act: act{twins: in.twins, overtakes: in.overtakes}}
	r, err := t.runAttack(ctx, noFault, followUp{later: in.later})
	if err != nil || ctx.Err() != nil {
		return baseline{}, err
	}
	if why := r.whyUnfinished(); why != "" {
		return baseline{}, stop("your worker does not come to rest, even without a fault: %s", why)
	}
	return t.newBaseline(&r), nil
}
