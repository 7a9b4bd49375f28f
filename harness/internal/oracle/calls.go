package oracle

import (
	"cmp"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// callsOf returns the service calls in a final state, except replays and calls whose count varies without a fault.
func (b *Model) callsOf(e *compare.FinalState) []*compare.Entity {
	return items.Filter(e.Entities(), func(f *compare.Entity) bool {
		return f.Call != nil && !b.HasVaryingCount(f.Group) && f.Final()[compare.ReplayField] == ""
	})
}

// classifyCall classifies a service call that is missing, extra, undone, or has different arguments.
func (c *comparison) classifyCall(e *entry) classify.Severity {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	switch f := e.d.Entity(); {
	case f.Final()[compare.ReplayField] != "":
		e.Kind, e.Topic, e.Subject = Twice, AboutKey, strings.TrimSuffix(f.Group, ":key")
		e.Detail = reusedKey{f.Call.Server, f.Call.Label()}
		allowed := len(c.Expected.Groups[e.Subject]) + len(c.Expected.Groups[f.Group])
		e.Money, e.Expectation = c.HasAmounts(e.Subject), Expectation{Group: e.Subject, Count: allowed, Replays: true}
		return c.byAnswer(e)
	case want == nil:
		return c.classifyExtraCall(e)
	case got == nil:
		return c.classifyMissingCall(e)
	case name == compare.UndoneField:
		c.classifyCallCount(e, Lost, want)
		isUndo := func(f *compare.Entity) bool { return slices.Contains(c.Known.Undoing, f.Group) }
		undo := firstOf(c.callsOf(c.FinalState), isUndo)
		undo = cmp.Or(undo, got)
		e.Shape, e.Field, e.Name, e.Expectation = Undone, "", want.Group, Expectation{Group: undo.Group}
		e.Detail = undoneCall{job: c.Noun, call: refToCall(want), by: typeOf(undo)}
		return c.AsResult(undo)
	case name == compare.LastField:
		e.Field, e.Detail = compare.Whole, wrongLastWrite{want.Call.Server, want.Call.Label()}
		e.IsConsequence = len(c.Groups[want.Group]) > len(c.Expected.Groups[want.Group])
		return c.severityOfEntity(want)
	}
	return c.classifyCallField(e)
}

// classifyMissingCall classifies an expected call that the run did not make.
func (c *comparison) classifyMissingCall(e *entry) classify.Severity {
	want := e.d.Want
	c.classifyCallCount(e, Lost, want)
	isReplacement := func(f *compare.Entity) bool { return c.replaces(want, f) }
	if other := firstOf(c.callsOf(c.FinalState), isReplacement); other != nil {
		e.Topic, e.Name = AboutInstead, other.Group+":instead-of-"+want.Group
		e.Detail = failover{of: typeOf(want), got: other.Call.Server, want: want.Call.Server}
		return c.byAnswer(e)
	}
	e.Topic = AboutCall
	// With equal counts, the extra call is reported instead.
	e.IsConsequence = countNew(c.FinalState, want.Group) == countNew(c.Expected, want.Group)
	return c.severityOfEntity(want)
}

// classifyCallField classifies a call with a different value in one field.
func (c *comparison) classifyCallField(e *entry) classify.Severity {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	wanted, value := want.Final()[name], got.Final()[name]
	e.Detail = wrongArgument{
		of: typeOf(want), server: want.Call.Server,
		got: argument{name, differingExcerpt(value, wanted)}, want: differingExcerpt(wanted, value),
	}
	isLostAmount := func(word string) bool {
		return (c.IsAmount(word) || decimal.MatchString(word)) && !got.Mentions(word)
	}
	e.Money = c.HoldsAmounts(want.Group, name) || slices.ContainsFunc(history.WordsOf(wanted), isLostAmount)
	e.Expectation = c.expect(want, got, name)
	hasOtherWords := history.WithoutIDs(c.LastValue(want, name)) != history.WithoutIDs(c.LastValue(got, name))
	if e.Money || name == compare.PathField || hasOtherWords {
		return min(c.ByRole(want, name).Severity, c.severityOfEntity(want))
	}
	return c.ByRole(want, name).Severity // a number other than an amount may be an attempt counter
}

// decimal matches a price with two decimal places, such as 53.90.
var decimal = regexp.MustCompile(`^\d+\.\d\d$`)

// recipient matches an email address or a phone number.
var recipient = regexp.MustCompile(`^[^@\s]+@[^@\s]+$|^\+\d{6,}$`)

// replaces reports whether got, a call that the baseline never makes, may be a substitute for want. Both must carry an
// amount, or share their idempotency key or recipients.
func (c *comparison) replaces(want, got *compare.Entity) bool {
	if len(c.BaselineState.Groups[got.Group]) > 0 || slices.Contains(c.Known.Undoing, got.Group) {
		return false
	}
	haveAmounts := c.HasAmount(want) && c.HasAmount(got)
	hasSameKey := got.Call.Call.Key != "" && got.Call.Call.Key == want.Call.Call.Key
	return haveAmounts || hasSameKey || hasRecipientsOf(got, want)
}

// hasRecipientsOf reports whether other has at least one recipient, and call mentions them all.
func hasRecipientsOf(call, other *compare.Entity) bool {
	text := strings.Join(slices.Collect(maps.Values(other.Final())), " ")
	addresses := items.Filter(history.WordsOf(cmp.Or(other.Call.Call.Recipient, text)), recipient.MatchString)
	isMissing := func(address string) bool { return !call.Mentions(address) }
	return len(addresses) > 0 && !slices.ContainsFunc(addresses, isMissing)
}

// classifyExtraCall classifies a call that has no counterpart in the expected state.
func (c *comparison) classifyExtraCall(e *entry) classify.Severity {
	got := e.d.Got
	hasNumber := slices.ContainsFunc(got.Fields(), func(name string) bool { return c.AmountIn(got, name) != 0 })
	original := c.result.OriginalOf(got)
	if original == nil && hasNumber {
		original = firstOf(slices.Concat(c.Expected.Groups[got.Group], c.BaselineState.Groups[got.Group]), c.HasAmount)
	}
	e.Topic = AboutCall
	if original != nil {
		return c.classifyRepeatedCall(e, original)
	}
	isReplaced := func(want *compare.Entity) bool { return c.replaces(want, got) }
	if other := firstOf(c.callsOf(c.Expected), isReplaced); other != nil {
		// If the replaced call is missing, that is reported instead.
		e.IsConsequence = len(c.Groups[other.Group]) < len(c.Expected.Groups[other.Group])
		e.Kind, e.Shape, e.Subject, e.Call = Twice, Elsewhere, other.Group, other.Call
		e.Money, e.Expectation = c.HasAmount(other), Expectation{Group: got.Group}
		e.Detail = twoProviders{c.Noun, typeOf(other), len(c.Groups[other.Group]), other.Call.Server, got.Call.Server}
		return c.severityOfEntity(other)
	}
	e.Name, e.Expectation = e.Name+":extra", c.expect(nil, got, compare.Whole)
	e.Detail = unexpectedCall{got.Call.Server, got.Call.Label()}
	if c.Known.MovesMoney(got.Group) {
		return classify.Money
	}
	return c.byAnswer(e)
}

// classifyRepeatedCall classifies an extra call that duplicates original, one of the job's regular calls.
func (c *comparison) classifyRepeatedCall(e *entry, original *compare.Entity) classify.Severity {
	got, severity := e.d.Got, c.severityOfEntity(e.d.Got)
	count := c.classifyCallCount(e, Twice, original)
	// A call with an amount must not be duplicated even if its service has no idempotency keys. And if the program
	// sends a key, the service evidently supports them.
	isPlainCall := got.Call.Verb != http.MethodPatch && !c.HasAmounts(got.Group) && got.Call.Call.Key == ""
	mayBeKeyless := isPlainCall && severity < classify.Unknown && slices.Contains(c.Known.MayBeKeyless, got.Group)
	switch e.Topic = AboutRepeat; {
	case mayBeKeyless && c.Role(got, compare.Whole) == "" && c.result.WasInFlight(got):
		e.Topic, e.Name = AboutInFlight, e.Name+":in-flight"
		return c.byAnswer(e)
	case got.Call.Verb == http.MethodPatch && c.result.CopyOf(got) != nil:
		return c.ByRole(got, compare.Whole).Severity
	case !slices.Contains(c.Known.Keyless, got.Group):
		return severity
	}
	if _, saved := c.result.DanglingSymbol(got); saved != nil {
		e.Shape, count.variation = Varies, unsavedValue{saved.Name(compare.Whole)}
	} else if names := c.Differing(original, got); len(names) > 0 {
		value := differingExcerpt(got.Final()[names[0]], original.Final()[names[0]])
		e.Shape, count.variation = Varies, argument{names[0], value}
	}
	e.Detail = count
	return severity
}

// classifyCallCount fills in e for a wrong number of calls in the group of f, and returns the Detail that it set.
func (c *comparison) classifyCallCount(e *entry, kind Kind, f *compare.Entity) callCount {
	wanted, got := countNew(c.Expected, f.Group), countNew(c.FinalState, f.Group)
	e.Kind, e.Money, e.Expectation = kind, c.HasAmount(f), c.expect(f, nil, compare.Whole)
	count := callCount{job: c.Noun, call: refToCall(f), got: got, want: wanted}
	count.uncaptured = c.openReservations(c.All, f.Group)
	switch moved, due := moneyIn(c.FinalState, f.Group), moneyIn(c.Expected, f.Group); {
	case wanted == got && moved != due && moved.Amount*due.Amount != 0:
		count.call, count.gotTotal, count.wantTotal = refToService(f), moved, due
		e.IsNoRepeat = kind == Twice && moved.Amount < due.Amount
	case wanted == got:
	case wanted == 0 && got <= countNew(c.BaselineState, f.Group):
		e.Kind = Wrong // not a duplicate: the job was only partly done
	case wanted > 1:
		count.call = refToEndpoint(f)
	}
	e.Detail = count
	return count
}

// moneyIn returns the total amount of the calls in a group, excluding calls that were refunded or cancelled.
func moneyIn(e *compare.FinalState, group string) (sum history.Money) {
	for _, f := range e.Remaining(group) {
		if each := f.Call.Call.Money(); each.Amount != 0 && f.Final()[compare.UndoneField] == "" {
			sum = history.Money{Amount: sum.Amount + each.Amount, Currency: each.Currency}
		}
	}
	return sum
}

// classifyCheck classifies a difference reported by one of compare.Checks.
func (c *comparison) classifyCheck(e *entry) classify.Severity {
	f := e.d.Entity()
	switch e.Money = c.HasAmount(f); e.d.Check {
	case compare.Unpaid:
		return c.classifyUnpaid(e)
	case compare.Unearned:
		return c.classifyUnearned(e)
	case compare.Next:
		return c.classifyNext(e)
	case compare.Rejected:
		return c.classifyRejected(e)
	case compare.Deleted, compare.Equal:
		return c.classifyBill(e)
	case compare.Ended:
		return c.classifyKeptPlan(e)
	case compare.Resubscribed, compare.Recovered:
		return c.classifyLostPlan(e)
	case compare.Twice:
		e.Kind, e.Topic = Twice, AboutEquals
		e.Detail = baselineDuplicate{c.Noun, typeOf(f), f.Call.Server}
		e.Expectation = Expectation{Group: f.Group, With: c.wholeFields(f), Count: 1}
		return c.byAnswer(e)
	}
	e.Kind, e.Shape, e.Topic, e.Detail, e.Expectation = Lost, Merged, AboutBatch, c.countOfTwo(f), c.twice(f)
	e.Expectation.OrMore = true
	isUnchanged := slices.ContainsFunc(c.Groups[f.Group], func(got *compare.Entity) bool { return c.Equal(f, got) })
	lacksSecondAmount := e.Money && (c.run.RunKind == EqualAmounts || isUnchanged)
	hasRole := c.roleOfName(e.Name) != ""
	if c.result.IsOnlyForFirst(f) || lacksSecondAmount && !hasRole { // the call can't have served the second job
		e.Name, e.Topic = f.Name(compare.Whole), AboutValue
		return c.severityOfEntity(f)
	}
	return c.byAnswer(e)
}

// countOfTwo counts the entities in the group of f that the two jobs produced.
func (c *comparison) countOfTwo(f *compare.Entity) twoJobCount {
	isAlike := func(other *compare.Entity) bool { return other.Group == f.Group && !other.IsTransient() }
	got := len(items.Filter(c.OfJob(c.FinalState), isAlike))
	return twoJobCount{job: c.Noun, equalAmounts: c.run.RunKind == EqualAmounts, of: typeOf(f), got: got}
}

// markCarried marks every anomaly as caused by state that a worker carried over from one job to the next.
func (c *comparison) markCarried() {
	for i := range c.found {
		e := &c.found[i]
		e.Kind, e.Shape, e.Detail = Wrong, Carried, carriedOver{c.Noun, e.Detail}
	}
}

// judgeTwoJobs judges a fault-free run with two jobs. Each job must get its own calls and results. The amounts must
// match those of a run, in either order, in which the workers are restarted between the jobs.
func (b *Model) judgeTwoJobs(run JudgedRun, end compare.Run) Judgement {
	requests := b.requestsOf(run.History)
	hasRefusal := slices.ContainsFunc(requests, func(s clientRequest) bool { return s.outcome != history.Acknowledged })
	if hasRefusal && len(b.withholdableSets(requests)[0]) > 0 {
		return b.judgeRefusedSecond(run, end)
	}
	var like *compare.FinalState
	if run.RunKind == EqualAmounts {
		like = b.two
	}
	j := b.judgementOf(run, b.CheckBatch(end, like), func(c *comparison) {
		for i, e := range c.found {
			if e.d.Check == "" {
				c.found[i].Kind, c.found[i].Topic, c.found[i].Name = Twice, AboutRepeat, e.d.Name()
				c.found[i].rate(c.severityOfEntity(e.d.Got))
				c.found[i].Detail, c.found[i].Expectation = c.countOfTwo(e.d.Got), c.twice(e.d.Got)
			}
		}
	})
	if run.RunKind == EqualAmounts || !j.Passes || !b.HasAnyAmount() {
		return j
	}
	var first Judgement
	for _, jobs := range [][]int{{1, 2}, {2, 1}} {
		apart := b.calibrate(CalibrationRun{Jobs: jobs, Apart: true})
		if !hasResult(apart) {
			j.NotTested = "the amounts of two jobs, as they could not be run one after the other"
			return j
		}
		result := b.CheckAmounts(end, b.FinalStateOf(apart), b.HoldsAmounts)
		amounts := b.judgementOf(JudgedRun{History: run.History, RunKind: Race}, result, (*comparison).markCarried)
		if amounts.Passes {
			j.Anomalies = append(j.Anomalies, amounts.Anomalies...)
			return j
		} else if first.Anomalies == nil {
			first = amounts
		}
	}
	return first
}

// judgeRefusedSecond judges a two-job run whose second job was rejected, which is correct for the last seat.
//
// If Stripe rejected the second charge because it reused the first one's idempotency key, the user is asked. An
// accidentally constant key lets only one buyer a day pay, whereas the key `seat-A7` rightly prevents selling the seat
// twice.
func (b *Model) judgeRefusedSecond(run JudgedRun, end compare.Run) Judgement {
	notTested := Judgement{NotTested: "whether two jobs get an effect each, as the second is refused"}
	hasConflict := (*history.Operation).HasKeyConflict
	conflicts := run.History.Where(hasConflict).Operations
	if len(conflicts) == 0 || b.Baseline.Any(hasConflict) {
		return notTested
	}
	name, j := conflicts[0].Names[0]+":shared-key", b.judgementOf(run, b.CheckBatch(end, nil), nil)
	switch role := b.roleOfName(name); {
	case role == compare.Ignore || j.Passes:
		return notTested
	case role == compare.Result:
		return j
	}
	return askInstead(j, name, AboutSharedKey, "")
}
