// Package oracle is the test oracle of `lostreply try`. Given the history of a run with a fault, it returns the run's
// anomalies, each classified as a finding or as a question for the user. Package compare decides which differences are
// tolerated, and package classify supplies the severities. The oracle starts no processes.
//
//  1. outcomes.go, requests.go and interleaving.go select the valid outcomes: the fault-free runs to compare with.
//  2. differences.go and calls.go classify each difference as an [Anomaly]. payment.go, next_job.go and
//     subscriptions.go do the same for the results of checks.
//  3. causes.go finds the anomaly that explains others, such as a stuck job.
//  4. hypotheses.go turns findings into a question if one answer from the user would make them harmless.
//
// These stages produce only values (see detail.go); text.go turns an anomaly into English. The name of a table or
// column never causes a finding. Package verdict combines the judgements of all runs.
//
// Start at [Learn] and [Model.Judge].
package oracle

import (
	"slices"
	"sync"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// CalibrationData is the input of Learn: a job's fault-free runs, and static information about the programs.
type CalibrationData struct {
	compare.Samples
	// OneSetup is true if the Later sample reused the baseline's setup. Random values from the setup then look
	// constant.
	OneSetup bool `json:",omitempty"`
	// Noun is the word for the job in reports, such as "order".
	Noun string
	// Views maps each database view and function to the identifiers in its definition.
	Views map[string][]string `json:",omitempty"`
	// Rivals contains the jobs that run concurrently with this one, by name.
	Rivals map[string]OtherJob `json:",omitempty"`
	// OtherRatings contains the severity ratings from the session's other jobs.
	OtherRatings classify.Ratings `json:",omitempty"`
}

// NamesFor returns a table, and each view and function through which a query can use it.
func (e CalibrationData) NamesFor(table string) []string {
	names := []string{table}
	for i := 0; i < len(names); i++ { // views can be nested
		for _, view := range keysOf(e.Views) {
			if slices.Contains(e.Views[view], names[i]) && !slices.Contains(names, view) {
				names = append(names, view)
			}
		}
	}
	return names
}

// OtherJob contains the input text, the client programs and the runs of another job, as in compare.Samples.
type OtherJob struct {
	Job     string
	Senders []string
	// Solo is not saved, because the other job has its own record.
	Solo compare.Solo `json:"-"`
}

// Model describes the valid final states of a job and the severity of deviations, as inferred from its fault-free runs.
type Model struct {
	*compare.Model
	*classify.Severities
	Noun      string
	oneSetup  bool
	calibrate Calibrator
	two       *compare.FinalState
	payment   string // the call that is rejected in the Refusal sample
	rivals    map[string]OtherJob
	ratings   classify.Ratings // merged from all jobs
	derived   *sync.Map        // caches the models of ofPair and assuming
}

// Learn builds the Model of a job from its fault-free runs.
func Learn(e CalibrationData) *Model {
	learnt := compare.Learn(e.Samples)
	return newModel(e, learnt, classify.Join(classify.Rate(learnt), e.OtherRatings))
}

func newModel(e CalibrationData, learnt *compare.Model, ratings classify.Ratings) *Model {
	return &Model{
		Model:      learnt,
		Severities: classify.New(learnt, ratings),
		Noun:       e.Noun,
		oneSetup:   e.OneSetup,
		calibrate:  func(CalibrationRun) history.History { return history.History{} },
		two:        learnt.FinalStateOf(e.Two),
		payment:    classify.PaymentOf(learnt),
		rivals:     e.Rivals,
		ratings:    ratings,
		derived:    &sync.Map{},
	}
}

// learnAgain builds a model from other samples with the same severity ratings, and caches it under key.
func (b *Model) learnAgain(key string, s compare.Samples) *Model {
	e := CalibrationData{Samples: s, OneSetup: b.oneSetup, Noun: b.Noun, Rivals: b.rivals}
	other := newModel(e, compare.Learn(s), b.ratings)
	b.derived.Store(key, other)
	return other.With(b.calibrate)
}

// cached returns the model that learnAgain stored under key, or nil.
func (b *Model) cached(key string) *Model {
	if known, isKnown := b.derived.Load(key); isKnown {
		return known.(*Model).With(b.calibrate)
	}
	return nil
}

// With returns a copy of the model that can request further fault-free runs. Without a Calibrator, all such runs count
// as unavailable.
func (b *Model) With(calibrate Calibrator) *Model {
	asking := *b
	asking.calibrate = calibrate
	return &asking
}

// JudgedRun is the input of Model.Judge: a run's history, and what was done to the run.
type JudgedRun struct {
	History history.History
	RunKind RunKind
	// DefiniteError is true if the injected error tells the program that the operation had no effect, such as a 429 or
	// a deadlock. After any other fault, the outcome is indeterminate.
	DefiniteError bool `json:",omitempty"`
	// Request is the number of the request that runs concurrently with its successor, if RunKind is Overlap. For
	// ClientStops, it is the first request that is not sent.
	Request int `json:",omitempty"`
	// Orders lists additional fault-free runs whose final states are valid. For an Interleaving, it lists all serial
	// orders, starting with the two in which each job runs as a whole.
	Orders []CalibrationRun `json:",omitempty"`
	// Lasted is the run's virtual duration if that exceeds the baseline's, or 0. The runs to compare with last as long.
	Lasted time.Duration `json:",omitempty"`
	// Accepted lists the known bugs for this run's fault: see compare.Run.Accepted.
	Accepted []compare.Exception `json:"-"`
}

// RunKind says what a run exercises, which determines its valid outcomes.
type RunKind string

// The kinds of runs. Their values are stored in recordings.
const (
	OneJob       RunKind = ""              // one job with a fault
	NoJob        RunKind = "no job"        // a fault during startup, without a job
	KilledSender RunKind = "killed sender" // the submitting client is killed: the job must be atomic
	Missed       RunKind = "missed"        // a webhook is dropped: lost unless its sender reports an error
	StoredError  RunKind = "kept error"    // a service caches an error for the job's key: it can't finish
	AnyOrder     RunKind = "any order"     // webhooks or messages are reordered, which must not matter
	Swapped      RunKind = "swapped"       // two client requests are reordered, which may matter
	Overlap      RunKind = "overlap"       // two requests of one job are concurrent: either order is valid
	Race         RunKind = "race"          // two instances of the job are concurrent: either order is valid
	Interleaving RunKind = "meeting"       // different jobs, or a request and a task, are concurrent
	NextJob      RunKind = "next job"      // a second job follows a fault or rejection: it must complete
	Decline      RunKind = "decline"       // a card is declined: the job must not end as paid
	BuyerLeaves  RunKind = "buyer leaves"  // the buyer pays, but never returns to the shop
	ClientStops  RunKind = "client stops"  // the client stops between two requests
	LatePayment  RunKind = "late payment"  // the buyer pays hours later, if that is still possible
	SecondCard   RunKind = "second card"   // the buyer pays after a decline
	Billed       RunKind = "billed"        // no fault: a subscription renews after the job
	Ended        RunKind = "ended"         // no fault: the job's subscription ends
	Resubscribed RunKind = "resubscribed"  // no fault: the old subscription ends after a new one starts
	Recovered    RunKind = "recovered"     // no fault: a renewal payment fails, and its retry succeeds
	BaselineOnly RunKind = "alone"         // the baseline itself
	TwoJobs      RunKind = "two jobs"      // two jobs, and no fault
	EqualAmounts RunKind = "twins"         // two jobs with equal amounts, and no fault
)

// MustNotMatter reports whether this kind of run changes only the timing or order of events, so that the final state
// must match the baseline's.
func (t RunKind) MustNotMatter() bool { return t == AnyOrder || t == LatePayment || t == SecondCard }

// IsAboutSubscription reports whether this kind of run injects no fault, and only renews or ends a subscription.
func (t RunKind) IsAboutSubscription() bool {
	return t == Billed || t == Ended || t == Resubscribed || t == Recovered
}

// isAboutOrder reports whether the run only reordered or interleaved work, without interrupting any.
func (r JudgedRun) isAboutOrder() bool {
	if r.RunKind == Race {
		return !r.History.Any(func(op *history.Operation) bool { return op.Fault != "" })
	}
	return r.RunKind.MustNotMatter() || r.RunKind == Overlap || r.RunKind == Interleaving
}

// Judgement is the oracle's result for one run.
type Judgement struct {
	// Passes is true if a rule tolerates every difference. Otherwise there is a finding or a question, or Inconclusive
	// or NotTested is set.
	Passes bool
	// Anomalies is sorted by [Compare], and includes tolerated anomalies.
	Anomalies []Anomaly
	// Inconclusive explains why the run can't be judged. It is empty if it can.
	Inconclusive string
	// IsLikelyValid is true if an Interleaving is inconclusive for lack of a calibration run, but seems to match a
	// serial order. That is a guess, which may only lower the priority of the missing run.
	IsLikelyValid bool
	// NotTested describes a case that the run was unable to test, or is empty.
	NotTested string
	// NeedsVirtualClock is true if missing work was tolerated only because the run used the real clock.
	NeedsVirtualClock bool
	// HasExpiredRetry is true if a retry was rejected as expired (see compare.ExpiredRetry). The fault must then also
	// be injected without the downtime.
	HasExpiredRetry bool
	// Serial describes the outcomes of the serial orders, if an Interleaving matches none of them.
	Serial []Serial

	// toleratesMissingWork is true if a rule tolerated a missing or unfinished effect.
	toleratesMissingWork bool

	hypotheses []hypothesis // answers from the user that might make the run pass
	// delay is how much later than expected the run wrote or sent a value that may depend on the time.
	delay time.Duration
}

// Findings returns the anomalies that are definitely bugs, without those that another anomaly explains.
func (j Judgement) Findings() []Anomaly {
	return items.Filter(j.Anomalies, func(h Anomaly) bool {
		return h.Rule == "" && !h.IsConsequence && !h.IsQuestion()
	})
}

// Questions returns the anomalies that the user must decide on, without those that another anomaly explains.
func (j Judgement) Questions() []Anomaly {
	return items.Filter(j.Anomalies, func(h Anomaly) bool { return h.Rule == "" && !h.IsConsequence && h.IsQuestion() })
}

// Open returns the findings, and then the questions.
func (j Judgement) Open() []Anomaly { return append(j.Findings(), j.Questions()...) }

// Tolerated returns the anomalies that a compare.Rule tolerates.
func (j Judgement) Tolerated() []Anomaly {
	return items.Filter(j.Anomalies, func(h Anomaly) bool { return h.Rule != "" })
}

// comparison is the working state for classifying the differences of one compare.Comparison.
type comparison struct {
	*Model
	*compare.FinalState
	result   *compare.Comparison
	Expected *compare.FinalState
	run      JudgedRun
	found    []entry // one per untolerated difference; entries are never removed
}

// entry is an Anomaly under construction, with the difference that it comes from.
type entry struct {
	Anomaly
	d          compare.Difference
	incomplete bool // an effect is missing, or a field has not reached its final value
	isNew      bool // the value, table or key never occurs in the expected run
}

// toCheck converts a run and its final state to the input of package compare.
func (b *Model) toCheck(run JudgedRun, end *compare.FinalState) compare.Run {
	isQuestion := func(result *compare.Comparison, d compare.Difference) bool {
		e := b.comparisonOf(run, result).classifyDifference(d)
		mayBeChance := e.IsWording() && !e.IsDeclared // confirmation runs may turn this into a question
		return e.IsQuestion() || mayBeChance
	}
	return compare.Run{FinalState: end, Accepted: run.Accepted, Results: b.Severities, IsQuestion: isQuestion}
}

// compare judges a run against a single valid outcome.
func (b *Model) compare(run JudgedRun, end, allowed *compare.FinalState, obstacle compare.Obstacle) Judgement {
	checked := b.toCheck(run, end)
	checked.Obstacle, checked.IsRace = obstacle, run.isAboutOrder() && !run.RunKind.MustNotMatter()
	checked.HasTwoJobs = checked.IsRace && (run.RunKind == Race || b.Other != nil)
	var asks []hypothesis
	var delay time.Duration
	j := b.judgementOf(run, b.withStop(run, b.Compare(checked, allowed)), func(c *comparison) {
		asks, delay = c.hypotheses(), c.delay()
		c.explain()
	})
	j.hypotheses, j.delay = asks, delay
	return j
}

func (b *Model) comparisonOf(run JudgedRun, result *compare.Comparison) *comparison {
	return &comparison{Model: b, FinalState: result.FinalState, result: result, Expected: result.Expected, run: run}
}

// judgementOf classifies each difference in result. If relate is not nil, it can then adjust the untolerated anomalies,
// for example to group them by cause.
func (b *Model) judgementOf(run JudgedRun, result *compare.Comparison, relate func(*comparison)) Judgement {
	c, j := b.comparisonOf(run, result), Judgement{Passes: result.Passes()}
	for _, d := range result.Differences {
		if e := c.classifyDifference(d); d.Rule == "" {
			c.found = append(c.found, e)
		} else {
			e.Rule, e.Caveat, e.AcceptedAs = d.Rule, c.caveatOf(e), result.AcceptedAs(d)
			j.Anomalies, j.toleratesMissingWork = append(j.Anomalies, e.Anomaly), j.toleratesMissingWork || d.Incomplete
		}
	}
	if len(c.found) > 0 && relate != nil {
		relate(c)
	}
	hasReported := slices.ContainsFunc(c.found, func(e entry) bool { return !e.IsConsequence })
	for _, e := range c.found {
		e.IsConsequence, e.Rule = e.IsConsequence && hasReported, "" // heuristics must never hide all anomalies
		if !slices.ContainsFunc(j.Anomalies, e.duplicates) {
			j.Anomalies = append(j.Anomalies, e.Anomaly)
		}
	}
	slices.SortStableFunc(j.Anomalies, Compare)
	isBlocked := func(d compare.Difference) bool { return d.Rule == compare.Blocked }
	if run.History.RealTime && slices.ContainsFunc(result.Differences, isBlocked) {
		j.NeedsVirtualClock = result.Obstacle == noObstacle
		j.NotTested = "work that is unfinished after a few seconds, as the clock is real (" +
			j.Tolerated()[0].Text() + ")"
	}
	return j
}

// caveatOf returns the Anomaly.Caveat of a tolerated difference, or nil.
func (c *comparison) caveatOf(e entry) Detail {
	f := e.d.Entity()
	switch e.d.Rule {
	case compare.InFlight:
		return inFlightDuplicate{typeOf(f), f.Call.Server}
	case compare.SameMessage:
		return duplicateMessage{f.Object}
	case compare.Compensated:
		return compensation{f.Call.Server}
	case string(compare.AtLeastOnce), string(compare.AtMostOnce):
		return allowedByRole{e.d.Name(), e.d.Rule, e.Detail}
	case compare.Parked:
		if e.isNew {
			return parkedJob{e.Detail}
		}
	case compare.Blocked:
		if e.d.Check == compare.Unearned && c.result.Obstacle == compare.StoredError {
			return unresolvedPayment{e.Detail}
		}
	case compare.Refunded:
		return fullRefund{}
	}
	return nil
}

// subsume marks the matching anomalies as consequences of another one.
func (c *comparison) subsume(match func(entry) bool) {
	for i, e := range c.found {
		c.found[i].IsConsequence = e.IsConsequence || match(e)
	}
}

// has reports whether any anomaly matches that is not a consequence of another.
func (c *comparison) has(match func(entry) bool) bool {
	return slices.ContainsFunc(c.found, func(e entry) bool { return !e.IsConsequence && match(e) })
}
