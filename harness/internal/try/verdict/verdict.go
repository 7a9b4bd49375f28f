// Package verdict turns the runs of one job into findings, questions and an exit status.
//
// [Decide] is a pure function of its [Input], so recorded runs give the same verdict without any server. When it needs
// another run, it returns a [RunRequest]. Package inject executes those requests and calls Decide again, and package
// render prints the result.
//
//   - input.go defines the input, outcome.go evaluates one run, and accept.go applies `accept` entries
//   - cause.go attributes anomalies to causes, and groups.go builds one finding per cause
//   - questions.go groups the differences that only the user can classify
//   - confirm.go reruns failures, and threads.go reruns races that may have passed by luck
//   - impossible.go and blind_spots.go recognize runs that tested nothing
//   - invariants.go reports violated invariants
package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/plan"
)

// Status summarizes a verdict. When the verdicts of several jobs are combined, the greatest status wins.
type Status int

// The statuses, in increasing order of precedence.
const (
	Empty        Status = iota // no fault was injected and evaluated
	Passed                     // every run ended in a valid outcome
	Inconclusive               // at least one run could not be evaluated
	Unsure                     // the user must answer a question
	Unfinished                 // runs are missing
	Failed                     // there is a finding
)

var statusNames = []string{"empty", "passed", "inconclusive", "unsure", "unfinished", "failed"}

// String returns the status's name, such as "passed".
func (s Status) String() string { return statusNames[s] }

// MarshalText returns the status's name.
func (s Status) MarshalText() ([]byte, error) { return []byte(statusNames[s]), nil }

// UnmarshalText reads what MarshalText wrote.
func (s *Status) UnmarshalText(name []byte) error {
	if *s = Status(slices.Index(statusNames, string(name))); *s < 0 {
		return fmt.Errorf("unknown status %q", name)
	}
	return nil
}

// Exit returns the exit status of the command: see docs/reference/COMMANDS.md.
func (s Status) Exit() int {
	return [...]int{Empty: 3, Passed: 0, Inconclusive: 3, Unsure: 4, Unfinished: 130, Failed: 1}[s]
}

// Verdict is the result of evaluating all runs of one job. [Decide] creates it.
type Verdict struct {
	status       Status
	model        *oracle.Model
	requests     []RunRequest
	outcomes     []Outcome
	findings     []Finding
	questions    []Question
	allQuestions []Question // includes the questions that a finding already covers
	inconclusive []InconclusiveResult
	invented     []string
	passing      *Reproduction
}

// Status returns the overall result. It is Unfinished or Failed while run requests are outstanding.
func (v Verdict) Status() Status { return v.status }

// RunRequests returns the runs that are still needed: first those required to evaluate completed runs, then new faults,
// then runs of up to 32 virtual days. Add the result of any of them to Input.Runs and call [Decide] again.
func (v Verdict) RunRequests() []RunRequest { return slices.Clone(v.requests) }

// Outcomes returns the decisive run of each fault, with the oracle's evaluation.
func (v Verdict) Outcomes() []Outcome { return slices.Clone(v.outcomes) }

// Findings returns the bugs found, one per root cause.
func (v Verdict) Findings() []Finding { return slices.Clone(v.findings) }

// Questions returns the open questions, the most severe first.
func (v Verdict) Questions() []Question { return slices.Clone(v.questions) }

// Accepted returns the names of the `accept` entries that matched an anomaly. A name may occur more than once.
func (v Verdict) Accepted() (names []string) {
	for _, o := range v.outcomes {
		for _, each := range o.Accepted {
			names = append(names, each.Name)
		}
	}
	return names
}

// Model returns the oracle's model of the job's valid final states.
func (v Verdict) Model() *oracle.Model { return v.model }

// InconclusiveReasons returns the reasons why parts of the verdict are inconclusive, each as "WHAT: REASON".
func (v Verdict) InconclusiveReasons() (lines []string) {
	for _, each := range v.inconclusive {
		lines = append(lines, each.String())
	}
	return lines
}

// InconclusiveResults returns the runs and checks that reached no verdict.
func (v Verdict) InconclusiveResults() []InconclusiveResult { return slices.Clone(v.inconclusive) }

// InconclusiveResult explains why one run or check reached no verdict.
type InconclusiveResult struct {
	Subject string `json:"subject,omitempty"` // a fault or a table; empty if Reason names the subject itself
	Reason  string `json:"reason"`
}

// String formats the result as "SUBJECT: REASON".
func (r InconclusiveResult) String() string {
	if r.Subject == "" {
		return r.Reason
	}
	return r.Subject + ": " + r.Reason
}

// PassingRun returns the first passing fault run that is suitable as a regression test. It returns false if there is
// none, or if the verdict has a finding or outstanding run requests.
func (v Verdict) PassingRun() (Reproduction, bool) {
	if v.passing == nil {
		return Reproduction{}, false
	}
	return *v.passing, true
}

// Final returns the verdict of a session that makes no further run. A finding that has not been confirmed is then no
// finding: it may be due to chance, or to work that only needs more time. It prevents a pass.
func (v Verdict) Final() Verdict {
	v.inconclusive = slices.Clip(v.inconclusive)
	v.findings = slices.DeleteFunc(v.Findings(), func(f Finding) bool {
		if f.Tries == 0 {
			reason := fmt.Sprintf("unconfirmed, as try was interrupted: %s, %s", f.Anomaly.Headline(), f.Anomaly.Text())
			v.inconclusive = append(v.inconclusive, InconclusiveResult{f.Run.Fault.Title, reason})
		}
		return f.Tries == 0
	})
	if v.status == Failed && len(v.findings) == 0 {
		v.status = Unfinished
	}
	return v
}

// Decide evaluates all runs in the input and returns the verdict. The cache only saves time, and may be nil.
func Decide(input Input, cache *Cache) Verdict {
	d := newDecider(input, cache)
	v := Verdict{model: d.cache.model}
	for _, reason := range input.Doubts {
		v.inconclusive = append(v.inconclusive, InconclusiveResult{Reason: reason})
	}
	v.findings, v.outcomes = d.confirmAll(d.judgeAll())
	v.inconclusive = append(v.inconclusive, d.unconfirmed...)
	d.nameApart(v.findings)
	v.allQuestions = d.questionsOf(slices.Concat(v.outcomes, d.splitQuestions(v.findings)))
	isCovered := func(q Question) bool { return slices.ContainsFunc(v.findings, q.isCoveredBy) }
	v.questions = items.Without(v.allQuestions, isCovered)
	d.addViolations(&v)
	d.addInventedReads(&v)
	v.inconclusive = append(v.inconclusive, d.blindSpots(v.outcomes)...)
	for _, group := range d.model.VaryingCounts() {
		const reason = "two runs without a fault have different numbers of these. " +
			"If they don't matter, give them the role ignore"
		v.inconclusive = append(v.inconclusive, InconclusiveResult{group, reason})
	}
	isRefuted := false // safety net: a run that the oracle rejected can never lead to a pass
	for _, o := range v.outcomes {
		if o.Inconclusive != "" {
			v.inconclusive = append(v.inconclusive, InconclusiveResult{o.Fault.Title, o.Inconclusive})
		}
		isRefuted = isRefuted || !o.Passes && len(o.Anomalies) > 0
		needsPassingTest := v.passing == nil && len(v.findings)+len(d.requests) == 0
		if needsPassingTest && o.mayBePassingRun() {
			v.passing = new(d.reproductionOf(o, oracle.Anomaly{}))
		}
	}
	v.requests = d.requests
	slices.SortStableFunc(v.requests, func(a, b RunRequest) int {
		return cmp.Or(plan.CompareBools(a.IsLong(), b.IsLong()), plan.CompareBools(a.IsFirstRun(), b.IsFirstRun()))
	})

	switch {
	case len(v.findings) > 0:
		v.status = Failed
	case len(v.requests) > 0 || input.Untried > 0:
		v.status = Unfinished
	case len(v.questions) > 0:
		v.status = Unsure
	case len(v.inconclusive) > 0 || isRefuted:
		v.status = Inconclusive
	case slices.ContainsFunc(v.outcomes, Outcome.IsJudged):
		v.status = Passed
	}
	return v
}

// mayBePassingRun reports whether the run can be saved as a passing regression test. It must pass without relying on an
// accepted bug, and must not be a special case such as a declined card or a race between different jobs.
func (o Outcome) mayBePassingRun() bool {
	switch test := o.Fault.Judged.RunKind; {
	case test == oracle.Decline, test == oracle.Interleaving, test == oracle.NextJob, test == oracle.LatePayment:
		return false
	case test.IsAboutSubscription(), test == oracle.ClientStops:
		return false
	}
	return o.IsJudged() && o.Passes && len(o.Accepted) == 0
}

// Cache memoizes intermediate results across calls of [Decide]. Between calls that share a cache, the input may only
// gain runs or lose faults. The zero value is ready to use.
type Cache struct {
	model   *oracle.Model
	results map[string]result
}

// result is a memoized value. It is provisional if a run was missing when it was computed.
type result struct {
	value   any
	missing *RunRequest
	used    []RunRequest // the runs from which the value was computed
}

// decider holds the state of one call of Decide.
type decider struct {
	Input
	cache    *Cache
	model    *oracle.Model
	requests []RunRequest
	missing  *RunRequest  // the first run that the current step lacked; later needs may depend on its result
	used     []RunRequest // the runs that the steps have read

	unconfirmed []InconclusiveResult // messages about anomalies that did not reproduce
}

func newDecider(input Input, cache *Cache) *decider {
	input.Calibration.Known.Conceal = input.Conceal
	d := &decider{Input: input, cache: cmp.Or(cache, &Cache{})}
	if d.cache.model == nil {
		*d.cache = Cache{model: oracle.Learn(input.Calibration), results: map[string]result{}}
	}
	d.model = d.cache.model.With(d.calibrationRun)
	return d
}

// run returns the result of a request. If the input lacks it, run records the request in d.missing.
func (d *decider) run(w RunRequest) (_ Observation, found bool) {
	r, found := d.Runs[w.Key]
	if found {
		d.used = append(d.used, w)
	} else if d.missing == nil {
		d.missing = &w
	}
	return r, found
}

func (d *decider) requestRun(w RunRequest) {
	at := slices.IndexFunc(d.requests, func(other RunRequest) bool { return other.Key == w.Key })
	if at < 0 {
		d.requests = append(d.requests, w)
		return
	}
	shared := &d.requests[at]
	shared.CanWait = false
	if len(shared.Verifies) > 0 && len(w.Verifies) > 0 {
		shared.Verifies = slices.Concat(shared.Verifies, w.Verifies)
	} else {
		shared.Verifies = nil
	}
}

// CalibrationPrefix is the key prefix of the fault-free calibration runs that the oracle requests.
const CalibrationPrefix = "experiment: "

// calibrationRun supplies a fault-free run to the oracle, or an empty history if the run is missing or incomplete.
func (d *decider) calibrationRun(e oracle.CalibrationRun) history.History {
	key := CalibrationPrefix + e.String()
	r, _ := d.run(RunRequest{Key: key, Calibration: &e})
	if r.Complete {
		return r.History
	}
	return history.History{}
}

// cached memoizes one step of the decision under key. If the step lacks a run, cached requests that run and returns
// false. Calls must not be nested.
func cached[T any](d *decider, key string, step func() T) (_ T, isFinal bool) {
	known, isKnown := d.cache.results[key]
	if known.missing != nil {
		_, hasCome := d.Runs[known.missing.Key]
		isKnown = !hasCome
	}
	if isKnown {
		d.used = append(d.used, known.used...)
	} else {
		before := len(d.used)
		d.missing = nil
		known.value = step()
		known.missing, known.used = d.missing, slices.Clone(d.used[before:])
		d.cache.results[key] = known
	}
	if known.missing != nil {
		d.requestRun(*known.missing)
	}
	return known.value.(T), known.missing == nil
}

// ClearRuns discards all memoized results but keeps the oracle's model, so that the cache can be reused with other runs
// of the same job. It returns c.
func (c *Cache) ClearRuns() *Cache {
	clear(c.results)
	return c
}
