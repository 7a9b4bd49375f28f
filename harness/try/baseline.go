package try

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/check"
)

// baseline is the final state of a run without a fault. Each run with a fault is compared with a baseline.
type baseline struct {
	expected []expectation
	crashed  []string // workers that crash even without a fault
	ended    []string // workers that exit with status 0
	commits  int      // how often the --job command committed in its last run
}

func (t *trial) newBaseline(r *observation) baseline {
	return baseline{t.expectations(r), r.crashed(), r.ended(), r.commits}
}

// expectation checks a call or a fact against the baseline.
type expectation struct {
	text        string // as written in a scenario
	call        string // stripe.pay; empty for a fact
	wantEffects int
	fact        fact
	wantValues  []any
}

// name is the name of the call or fact.
func (e *expectation) name() string { return cmp.Or(e.call, e.fact.name) }

// learnBaseline learns how to tell that the work is done: it keeps the values on which two runs agree.
func (t *trial) learnBaseline(ctx context.Context) error {
	var repeat observation
	var group sync.WaitGroup
	group.Go(func() { t.beforeJobRun = t.runWithoutFault(ctx, t.job) })
	group.Go(func() { repeat = t.runWithoutFault(ctx, t.job, t.workers()...) })
	group.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	for _, each := range factsOf(&t.beforeJobRun, &t.jobRun, &repeat) {
		if !each.onlyRecordsStarts(&t.beforeNoJobRun, &t.noJobRun, &t.jobRun) {
			if each.command != "" { // a key in Redis may contain a secret
				each.name = nameFrom(t.secrets.Conceal(each.table), "_")
			}
			t.facts = append(t.facts, each)
			t.system.facts = append(t.system.facts, factEntry{each.name, each.source()})
		}
	}
	for _, call := range append(t.jobRun.callsWithEffect(), repeat.callsWithEffect()...) {
		if !t.heartbeatCalls[call] &&
			(t.jobRun.effects(call) != repeat.effects(call) || slices.Contains(t.noJobRun.callsWithEffect(), call)) {
			t.heartbeatCalls[call] = true
			t.notTested = append(t.notTested, "how often your worker calls "+call+" (it looks like a heartbeat)")
		}
	}
	notCalled := func(s service) bool { return len(t.jobRun.calls[s.name]) == 0 }
	t.system.services = slices.DeleteFunc(t.system.services, notCalled)
	t.baseline = t.newBaseline(&t.jobRun)
	if len(t.baseline.expected) == 0 {
		return needsInputf("two runs of your worker have no result in common, so there is nothing to compare")
	}
	if err := t.checkJobSucceeded(); err != nil {
		return err
	}
	return t.saveSystem()
}

// errorStatus is narrower than failedStatus: "cancelled" or "rejected" may be the very purpose of a job.
var errorStatus = regexp.MustCompile(`(?i)^(fail|error|dead)`)

// checkJobSucceeded asks for --answer if the job fails without a fault, after a call whose reply the fake made up.
// Otherwise, every scenario would expect that failure.
func (t *trial) checkJobSucceeded() error {
	if len(t.Answers) > 0 { // the user has chosen the replies, and may want the job to fail
		return nil
	}
	for _, each := range t.facts {
		for _, value := range without(each.values(&t.jobRun), each.values(&t.beforeJobRun)) {
			status, _ := value.(string)
			for _, worker := range t.workers() {
				if advice := t.answerAdvice(&t.jobRun, worker.name); advice != "" && errorStatus.MatchString(status) {
					return needsInputf("your worker sets %s.%s to %s, although there was no fault.%s",
						each.table, each.column, status, advice)
				}
			}
		}
	}
	return nil
}

// expectations returns the checks that a run without a fault yields: the count of each call, and each fact.
func (t *trial) expectations(r *observation) []expectation {
	var all []expectation
	for _, call := range r.callsWithEffect() {
		if t.heartbeatCalls[call] {
			continue
		}
		counter := "effects"
		if r.countsRepeats(serviceOf(call)) {
			counter = "acceptances"
		}
		want := r.effects(call)
		all = append(all, expectation{
			text: fmt.Sprintf("{journal: %s, count: {%s: %d}}", call, counter, want), call: call, wantEffects: want,
		})
	}
	for _, each := range t.facts {
		values := each.values(r)
		formatted := make([]string, len(values))
		for i, value := range values {
			formatted[i] = yamlValue(value)
		}
		text := fmt.Sprintf("{fact: %s, set: [%s]}", each.name, strings.Join(formatted, ", "))
		all = append(all, expectation{text: text, fact: each, wantValues: values})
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

// extras are what a run has besides the worker and its job. They change the final state even without a fault.
type extras struct {
	twoWorkers, lateCommit bool // as in faultType
	advanceClock           bool // as in followUp
}

// baselineWith returns the baseline for a run with these extras. It is computed only once.
func (t *trial) baselineWith(ctx context.Context, with extras) (baseline, error) {
	if with == (extras{}) {
		return t.baseline, nil
	}
	t.mutex.Lock()
	find := t.baselines[with]
	if find == nil {
		find = sync.OnceValues(func() (baseline, error) { return t.findBaseline(ctx, with) })
		t.baselines[with] = find
	}
	t.mutex.Unlock()
	return find()
}

func (t *trial) findBaseline(ctx context.Context, with extras) (baseline, error) {
	noFault := plannedFault{faultType: faultType{twoWorkers: with.twoWorkers, lateCommit: with.lateCommit}}
	r, err := t.runFault(ctx, noFault, followUp{advanceClock: with.advanceClock})
	if err != nil || ctx.Err() != nil {
		return baseline{}, err
	}
	if why := r.whyUnfinished(); why != "" {
		return baseline{}, needsInputf("your worker does not come to rest, even without a fault: %s", why)
	}
	return t.newBaseline(&r), nil
}
