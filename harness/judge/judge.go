// Package judge compares the end of one run with the ends that are allowed. It is a pure function of histories, and needs
// no server. Each difference gets a [Fate]: a finding, a question, or excused by one of the [Rules].
//
//  1. A run is reduced to its end. See record.go, and end.go and background.go for what is left out.
//  2. Runs without a fault give the allowed ends. See allowed.go, requests.go, and jobs.go for two jobs without a fault.
//  3. Each call, table, key and column has a role, or none. See roles.go and whole.go.
//  4. A difference in a result is a finding, and any other one a question. See calls.go, stores.go, moves.go and
//     ledger.go, and outcome.go for a job that ends in a state of its own. payment.go compares the money with the order.
//  5. What was left out in step 1 is compared too, to name the rule for it. See rest.go.
//
// No name of a table or a column means anything here. Package verdict joins the judgements of all runs.
//
// Start at [Learn] and [Model.Judge].
package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
)

// TestRun is a run that is to be judged.
type TestRun struct {
	History history.History
	Test    Test
	// Told is true if the fault is an error that says that the request was not done, such as 429 or a deadlock. After
	// any other fault, the program can't know the outcome.
	Told bool `json:",omitempty"`
	// Request is the number of the request that the next one overlaps, if Test is Overlap.
	Request int `json:",omitempty"`
	// Lasted is how long the run has lasted, if it got more time than the baseline. Its allowed ends then get that too.
	Lasted time.Duration `json:",omitempty"`
}

// Test says what a run has tested, and so which ends are allowed.
type Test string

// The kinds of tests.
const (
	OneJob       Test = ""              // one job with a fault
	NoJob        Test = "no job"        // a fault at the start, and no job
	KilledSender Test = "killed sender" // the program that adds the job is killed: all of the job is done, or none
	Missed       Test = "missed"        // a webhook does not arrive: if its sender reports no error, it counts all the same
	KeptError    Test = "kept error"    // a service keeps an error under the job's key: the job can't be finished
	AnyOrder     Test = "any order"     // webhooks or messages come in another order, which must not matter
	Swapped      Test = "swapped"       // two other requests come in another order, which may matter
	oldCopy      Test = "old copy"      // a request can't be repeated, as its copy has expired
	Overlap      Test = "overlap"       // two requests of the job overlap: either may count first
	Race         Test = "race"          // two jobs overlap: either may count first
	Decline      Test = "decline"       // a card is declined: the job must not end as with the money
	BuyerLeaves  Test = "buyer leaves"  // the buyer pays, and never comes back
	Alone        Test = "alone"         // the baseline itself
	TwoJobs      Test = "two jobs"      // two jobs, and no fault
	Twins        Test = "twins"         // two jobs with equal amounts, and no fault
)

// isAboutOrder reports whether no work was interrupted.
func (r TestRun) isAboutOrder() bool {
	return r.Test == AnyOrder || r.Test == Overlap || r.Test == Race && !r.History.Any(func(op *history.Operation) bool { return op.Fault != "" })
}

// Judgement is what one run has shown.
type Judgement struct {
	// Differences has those of each fate in the order of [Compare].
	Differences []Difference
	// Doubt says why the run can't be judged; empty if it can.
	Doubt string
	// NotTested says what this run can't show; empty for nothing.
	NotTested string
	// HasExpiredCopy is true if the fault must also be tried without its downtime: see ExpiredRequest.
	HasExpiredCopy bool
}

// With returns the differences that have a fate.
func (j Judgement) With(fate Fate) (all []Difference) {
	for i := range j.Differences {
		if j.Differences[i].Fate() == fate {
			all = append(all, j.Differences[i])
		}
	}
	return all
}

// Findings returns the differences that do harm.
func (j Judgement) Findings() []Difference { return j.With(Finding) }

// Questions returns the differences of which only the user knows whether they do harm.
func (j Judgement) Questions() []Difference { return j.With(Question) }

// Open returns the findings, and then the questions.
func (j Judgement) Open() []Difference { return append(j.Findings(), j.Questions()...) }

// Excusing returns the judgement in which a rule excuses some findings, questions and consequences. The other
// consequences then stand for themselves, since their cause may be gone.
func (j Judgement) Excusing(rule Rule, covers func(Difference) bool) Judgement {
	j.Differences = slices.Clone(j.Differences)
	for i, d := range j.Differences {
		switch {
		case d.Rule != "" && d.Rule != Consequence:
		case covers(d):
			j.Differences[i].Rule = rule
		default:
			j.Differences[i].Rule = ""
		}
	}
	return j
}

// Replacing returns the judgement with what was open in an earlier one of the same fault, which a rule now excuses.
func (j Judgement) Replacing(earlier Judgement, rule Rule) Judgement {
	open := j.Open()
	j.Differences = slices.Clone(j.Differences)
	for _, d := range earlier.Open() {
		if !slices.ContainsFunc(open, func(other Difference) bool { return other.Subject == d.Subject && other.Field == d.Field }) {
			d.Rule = rule
			j.Differences = append(j.Differences, d)
		}
	}
	return j
}

// Fate is what becomes of a difference.
type Fate int

// The fates.
const (
	Finding Fate = iota
	Question
	Excused
)

// Kind is what has gone wrong.
type Kind int

// The kinds of differences, the worst first.
const (
	Twice     Kind = iota + 1 // an effect is there too often, or a number has moved too far
	Lost                      // an effect is missing or undone, or the job has failed
	Wrong                     // a value that no allowed end has
	WontStart                 // a program fails at every start
	Stuck                     // the job is in a state that the baseline only passes through
)

// String returns the kind as a part of a file's name.
func (k Kind) String() string {
	return [...]string{"", "twice", "lost", "wrong", "wont-start", "stuck"}[k]
}

// Shape says more exactly what a difference is.
type Shape int

// The shapes of differences.
const (
	General   Shape = iota
	Elsewhere       // another service has done it too
	Failed          // the job looks failed
	Midway          // the job is in neither its first nor its last state
	Hangs           // a program that exits in the baseline goes on
	Merged          // two jobs have only one effect
	Carried         // two jobs together have other amounts than one after the other
	Refused         // a client was told that its request is refused
	Undone          // a later call has undone it
	Shared          // two records have a value that each should have for itself
	Rival           // a request gets a 5xx only because another one runs beside it
	Discarded       // a request has worked, its repeats fail for that reason, and its result is removed
	Unpaid          // it is there without the money
)

// Topic is what a question is about. Each is answered with a [Role].
type Topic int

// The topics of questions.
const (
	AboutValue    Topic = iota + 1 // does this table, key or column matter?
	AboutCall                      // does this call matter, which only a fault causes?
	AboutRepeat                    // may this call be repeated?
	AboutKey                       // does this service ignore a repeat with the same key?
	AboutInstead                   // does this call do the work of the one that is missing?
	AboutParking                   // does somebody look after a job in this state?
	AboutEquals                    // is it meant that one job makes two equal calls?
	AboutBatch                     // does this call serve both jobs?
	AboutInFlight                  // can a program avoid this repeat at this service?
	AboutSum                       // do only the sums of this ledger matter?
	AboutStatus                    // is this status below 400 a refusal?
	AboutOrder                     // can these requests overtake each other?
	AboutExpiry                    // would a real client make this request anew?
	AboutUnpaid                    // may this be there without the money?
	AboutReturn                    // does this request complete the purchase?
)

// Difference is one way in which an end differs from an allowed one.
type Difference struct {
	Kind  Kind
	Shape Shape
	// Subject is the group of records, or the program. Field is set if only that differs.
	Subject, Field string
	// Text says it in a few words: "1 order, 2 charges".
	Text string
	// Call is a call of the subject, from the run or else from the allowed end. It is nil if the subject is no call.
	Call *history.Operation
	// Money is true if the subject carries an amount.
	Money bool
	// Name is the name whose role decides about it, such as accounts.credits. Table is its table, key or call.
	Name, Table string
	// Topic is zero for a finding.
	Topic Topic
	// Implies has the further roles that each answer declares: first the answer that makes it a finding.
	Implies [2]Roles
	// Rule excuses it; empty if none does. Note is what the summary should say about that, if anything.
	Rule Rule
	Note string
	// Expectation holds for the allowed end, and not for the run. Its Group is empty if no effect shows the difference.
	Expectation Expectation
}

// Fate says whether the difference is a finding, a question, or excused.
func (d Difference) Fate() Fate {
	switch {
	case d.Rule != "":
		return Excused
	case d.Topic != 0:
		return Question
	}
	return Finding
}

// Headline is the difference in capitals: CHARGED TWICE.
func (d Difference) Headline() string {
	switch {
	case d.Kind == Twice && d.Call != nil && d.Call.Call.Done != "":
		return strings.ToUpper(d.Call.Call.Done) + " TWICE"
	case d.Kind == Twice:
		return "DONE TWICE"
	case d.Kind == WontStart:
		return "WON'T START"
	}
	return strings.ToUpper(d.Kind.String())
}

// Compare orders differences by their harm: money, then calls, then the rest, and each of these by kind.
func Compare(a, b Difference) int {
	rank := func(d Difference) int {
		isCall := d.Call != nil && d.Kind != Wrong // a wrong detail in a call may only follow from a row that is doubled
		return slices.Index([]bool{isCall && d.Money, d.Money && d.Call == nil, isCall, true}, true)
	}
	return cmp.Or(rank(a)-rank(b), int(a.Kind-b.Kind))
}

// comparison compares a run with one allowed end.
type comparison struct {
	*Model
	TestRun
	allowed   history.History
	want, got groups       // the ends of the two
	records   [2][]*Record // all records of the two

	// An entry only ever moves from one of these to another.
	found     []entry // findings and questions
	following []entry // see Consequence
	excused   []entry
	notTested string
}

// entry is a difference, with what outcome.go must know about it.
type entry struct {
	Difference
	want, got *Record // either may be nil
	lacks     bool    // something is missing, or has not reached its last value
	isPassing bool    // it has a value that the allowed end has only on its way
	isNew     bool    // it has a value or a place that the allowed end never has
}

func (b *Model) comparisonOf(run TestRun, allowed history.History) *comparison {
	c := &comparison{Model: b, TestRun: run, allowed: allowed, records: [2][]*Record{Records(allowed), Records(run.History)}}
	c.want, c.got = b.endOf(allowed, c.records[0]), b.endOf(run.History, c.records[1])
	return c
}

// compare judges a run as if only one end were allowed.
func (b *Model) compare(run TestRun, allowed history.History) Judgement {
	c := b.comparisonOf(run, allowed)
	c.compareCalls()
	c.compareKeys()
	c.compareStores()
	c.compareLinks()
	c.accountForRest()
	c.judgeWholeJob()
	c.judgeOutcome()
	c.judgePurchase()
	c.leadWithCharge()
	c.compareReplies()
	c.comparePrograms()
	switch run.Test {
	case KeptError:
		isWaiting := !c.isFinished() || c.keepsTrying()
		c.excuseAll(StoredError, func(e entry) bool {
			// A program may note its next attempt somewhere, or end with that error each time.
			waits := e.lacks || e.isPassing || e.isNew && e.Topic != 0 || e.Kind == WontStart
			return (waits && isWaiting || e.Kind == Stuck) && e.Shape != Refused && e.Shape != Undone
		})
	case oldCopy:
		c.excuseAll(ExpiredRequest, func(e entry) bool { return e.lacks })
	}
	if at := slices.IndexFunc(c.found, func(e entry) bool { return e.Kind == Stuck }); at >= 0 && c.History.RealTime {
		c.notTested = fmt.Sprintf("work that is unfinished after a few seconds, as the clock is real (%s)", c.found[at].Text)
		c.excuseAll(RealClock, func(e entry) bool { return e.Kind == Stuck })
	}
	return c.judgement()
}

func (c *comparison) judgement() Judgement {
	for i := range c.following {
		c.following[i].Rule = Consequence
	}
	type key struct {
		subject, name, text string
		topic               Topic
		rule                Rule
	}
	j, seen := Judgement{NotTested: c.notTested}, map[key]bool{}
	all := slices.Concat(c.found, c.following, c.excused)
	slices.SortStableFunc(all, func(a, b entry) int { return Compare(a.Difference, b.Difference) })
	for _, e := range all {
		if k := (key{e.Subject, e.Name, e.Text, e.Topic, e.Rule}); !seen[k] {
			j.Differences, seen[k] = append(j.Differences, e.Difference), true
		}
	}
	return j
}

// add gives a difference the fate that follows from a role. Without a role, it is a question about the topic.
func (c *comparison) add(e entry, role Role, topic Topic) {
	note := fmt.Sprintf("%s has the role %s: %s", e.Name, role, e.Text)
	switch {
	case role == Ignore:
		c.excuse(e, Ignored, note)
	case role == AtLeastOnce && e.Kind == Twice:
		c.excuse(e, MayRepeat, note)
	case role != "":
		c.found = append(c.found, e)
	default:
		e.Topic = topic
		c.found = append(c.found, e)
	}
}

func (c *comparison) excuse(e entry, rule Rule, note string) {
	e.Rule, e.Note = rule, note
	c.excused = append(c.excused, e)
}

// take removes the findings and questions that match, and returns them.
func (c *comparison) take(match func(entry) bool) []entry {
	taken := filter(c.found, match)
	c.found = slices.DeleteFunc(c.found, match)
	return taken
}

// subsume marks findings and questions as consequences of another one.
func (c *comparison) subsume(match func(entry) bool) {
	c.following = append(c.following, c.take(match)...)
}

// excuseAll excuses unfinished work, with all that follows from it.
func (c *comparison) excuseAll(rule Rule, match func(entry) bool) {
	if taken := c.take(match); len(taken) > 0 {
		for _, e := range append(taken, c.following...) {
			c.excuse(e, rule, e.Note)
		}
		c.following = nil
	}
}

// about begins a difference in a record, or in one of its fields.
func about(kind Kind, r *Record, field, format string, arguments ...any) Difference {
	column, _, _ := strings.Cut(field, ".")
	return Difference{
		Kind: kind, Subject: r.Group, Field: field, Call: r.call, Name: r.nameOf(column), Table: r.table(),
		Text: fmt.Sprintf(format, arguments...),
	}
}

// comparePrograms looks for a program that fails at every start, or that no longer exits.
func (c *comparison) comparePrograms() {
	starts := func(h history.History, worker string) []history.Worker {
		all := filter(h.Workers, func(w history.Worker) bool { return w.Worker == worker })
		slices.SortFunc(all, func(a, b history.Worker) int { return a.Incarnation - b.Incarnation })
		return all
	}
	runs := func(w history.Worker) bool { return !w.Crashed() && !w.Succeeded() }
	for _, first := range c.Baseline.Workers {
		got, baseline := starts(c.History, first.Worker), starts(c.Baseline, first.Worker)
		if first.Incarnation != 1 || len(got) == 0 || slices.Contains(c.Senders, first.Program) {
			continue
		}
		last, d := got[len(got)-1], Difference{Subject: first.Worker}
		switch {
		case last.Crashed() && len(got) > 2 && got[len(got)-2].Crashed() &&
			!slices.ContainsFunc(slices.Concat(baseline, starts(c.Restart, first.Worker)), history.Worker.Crashed):
			d.Kind, d.Text = WontStart, "every later start fails with an error"
			// What is missing follows from that. But if the fault has hit another program, it may be the other way round.
			if faults := faultsOf(c.History); len(faults) == 0 || faults[0].Worker == first.Worker {
				c.subsume(func(e entry) bool { return e.lacks })
			}
		case runs(last) && !slices.ContainsFunc(baseline, runs):
			d.Kind, d.Shape, d.Text = Stuck, Hangs, fmt.Sprintf("the %s hangs and never exits", last.Worker)
		default:
			continue
		}
		c.add(entry{Difference: d}, Result, 0)
	}
}

// counted returns a text such as "2 charges".
func counted(count int, noun string) string {
	switch count {
	case 0:
		return "no " + noun
	case 1:
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", count, noun)
}

// tally counts records like r: "2 charges", "no row in orders". The noun for a call comes from its verb.
func tally(count int, r *Record) string {
	if r.call == nil {
		nouns := map[history.EffectKind]string{history.KeyEffect: "item", history.MessageEffect: "message", history.ObjectEffect: "object", history.FileEffect: "file"}
		return counted(count, cmp.Or(nouns[r.kind], "row")) + " in " + r.object
	}
	words := strings.Fields(cmp.Or(r.call.Call.Does, "calls"))
	return counted(count, strings.TrimSuffix(words[len(words)-1], "s"))
}

// nounOf is the word for one record like r: "charge", "row in orders".
func nounOf(r *Record) string { return strings.TrimPrefix(tally(1, r), "1 ") }
