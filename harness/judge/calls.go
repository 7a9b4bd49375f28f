package judge

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
)

// callsOf returns the records of all calls that can be compared.
func (b *Model) callsOf(end groups) (calls []*Record) {
	for _, group := range keysOf(end) {
		if !b.uneven[group] {
			calls = append(calls, filter(end[group], (*Record).IsCall)...)
		}
	}
	return calls
}

// roleOfCall is Result, unless the call has another role, may only read, or only adds to a catalogue.
func (b *Model) roleOfCall(r *Record) Role {
	if role := b.given(r, ""); role != "" || slices.Contains(b.Known.MayRead, r.Group) || slices.Contains(b.Known.Listing, r.Group) {
		return role
	}
	return Result
}

// compareCalls gives each call of the allowed end a partner in the run. What is left over is missing, or is too much.
func (c *comparison) compareCalls() {
	undone := c.removeUndone()
	wanted, extra := c.withoutEqual(c.callsOf(c.want), c.callsOf(c.got))
	wanted, extra = unmatched(wanted, extra, func(want, got *Record) bool {
		return want.Group == got.Group && c.copied(got) == nil
	}, c.compareBodies)
	wanted, extra = unmatched(wanted, extra, c.replaces, func(want, got *Record) {
		d := about(Lost, got, "", "%s gets the %s instead of %s", got.call.Server, nounOf(want), want.call.Server)
		d.Name, d.Expectation = d.Name+":instead", c.expect(want, nil, "")
		c.add(entry{Difference: d, want: want, got: got}, c.Known.of("", d.Name), AboutInstead)
	})
	for _, want := range wanted {
		d := c.aboutCalls(Lost, want)
		if c.isOvertaken(want) {
			c.excuse(entry{Difference: d}, SamePut, "")
			continue
		}
		if undo := undone[want.Group]; undo != nil {
			d.Text = fmt.Sprintf("1 %s, and its %s is undone by a %s", c.Noun, nounOf(want), nounOf(undo))
			d.Shape, d.Expectation = Undone, Expectation{Group: undo.Group}
		}
		c.add(entry{Difference: d, want: want, lacks: true}, c.roleOfCall(want), AboutCall)
	}
	excused := map[*Record]int{}
	for _, got := range extra {
		c.judgeExtraCall(got, excused)
	}
}

// removeUndone removes each call that undoes another, such as a refund, together with that one. A call that the
// baseline makes too undoes nothing. It returns the undoing calls, by the group of what they undo.
func (c *comparison) removeUndone() map[string]*Record {
	undone := map[string]*Record{}
	for _, undo := range c.callsOf(c.got) {
		if !slices.Contains(c.Known.Undoing, undo.Group) || len(c.baseline[undo.Group]) > 0 || c.declared(undo, "") == Result {
			continue
		}
		earlier := filter(c.callsOf(c.got), func(r *Record) bool {
			isPart := slices.ContainsFunc(c.amountFields(r), func(name string) bool {
				return undo.Final()[name] != "" && undo.Final()[name] != r.Final()[name]
			})
			return r.place == undo.place && len(c.baseline[r.Group]) > 0 && !isPart
		})
		target := firstOf(earlier, func(r *Record) bool { return mentionsAny(undo, r.call.Call.ID) })
		if target == nil { // a refund names the intent, and not the session that the buyer has paid
			target = firstOf(earlier, func(r *Record) bool { return r.call.Call.ByBuyer })
		}
		if target == nil {
			target = firstOf(earlier, func(r *Record) bool { return c.hasAmount(r) && c.hasAmount(undo) })
		}
		if target == nil {
			continue
		}
		for _, r := range []*Record{undo, target} {
			c.got[r.Group] = filter(c.got[r.Group], func(other *Record) bool { return other != r })
			c.excuse(entry{Difference: about(Twice, r, "", "a further %s", nounOf(r))}, Compensated,
				fmt.Sprintf("after a fault, it undoes a %s with a %s", nounOf(target), nounOf(undo)))
		}
		undone[target.Group] = undo
	}
	return undone
}

// mentionsAny reports whether a field of a record has one of the words.
func mentionsAny(r *Record, words ...string) bool {
	return slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
		return slices.ContainsFunc(WordsOf(r.Final()[name]), func(each string) bool { return slices.Contains(words, each) })
	})
}

// copied returns the record of the allowed end that another is equal to, or nil.
func (c *comparison) copied(got *Record) *Record {
	return firstOf(c.want[got.Group], func(want *Record) bool { return c.equal(want, got) })
}

// recipient matches the address of a mail, or a phone number.
var recipient = regexp.MustCompile(`^[^@\s]+@[^@\s]+$|^\+\d{6,}$`)

// replaces reports whether a call that the baseline never makes has the amount, the key or all addresses of another.
func (c *comparison) replaces(want, got *Record) bool {
	addresses := filter(WordsOf(want.Final().String()), recipient.MatchString)
	return len(c.baseline[got.Group]) == 0 && !slices.Contains(c.Known.Undoing, got.Group) && (c.hasAmount(want) && c.hasAmount(got) ||
		got.call.Call.Key != "" && got.call.Call.Key == want.call.Call.Key ||
		len(addresses) > 0 && !slices.ContainsFunc(addresses, func(each string) bool { return !mentionsAny(got, each) }))
}

// saysOtherwise reports whether two calls differ in a field by more than numbers.
func (c *comparison) saysOtherwise(want, got *Record, name string) bool {
	return withoutIDs(c.last(want, name)) != withoutIDs(c.last(got, name))
}

// compareBodies judges a call that has other values. A number that is no amount may only say which attempt it is.
func (c *comparison) compareBodies(want, got *Record) {
	for _, name := range c.differing(want, got) {
		d := about(Wrong, want, name, "the %s to %s has %s %s instead of %s", nounOf(want), want.call.Server, name,
			shown(got.Final()[name]), shown(want.Final()[name]))
		d.Money = c.HoldsAmounts(want.Group, name) || slices.ContainsFunc(WordsOf(c.last(want, name)), c.isAmount)
		d.Expectation = c.expect(want, got, name)
		role := c.given(want, name)
		if role == "" && (d.Money || name == pathField || c.saysOtherwise(want, got, name)) {
			role = c.roleOfCall(want)
		}
		c.add(entry{Difference: d, want: want, got: got}, role, AboutValue)
	}
}

// judgeExtraCall judges a call for which the allowed end has no partner. The map counts the repeats that are excused.
func (c *comparison) judgeExtraCall(got *Record, excused map[*Record]int) {
	isAlike := func(want *Record) bool {
		return c.hasAmount(want) && len(c.amountsIn(got)) > 0 ||
			!slices.ContainsFunc(c.differing(want, got), func(name string) bool { return c.saysOtherwise(want, got, name) })
	}
	original := c.copied(got)
	if original == nil {
		original = firstOf(slices.Concat(c.want[got.Group], c.baseline[got.Group]), isAlike)
	}
	other := firstOf(c.callsOf(c.want), func(want *Record) bool { return c.replaces(want, got) })
	e, role := entry{got: got}, c.roleOfCall(got)
	switch {
	case original == nil && other != nil:
		e.Difference = about(Twice, other, "", "1 %s, %s at %s and one at %s", c.Noun, tally(len(c.got[other.Group]), other),
			other.call.Server, got.call.Server)
		e.Shape, e.Money, e.Name, e.Expectation = Elsewhere, c.hasAmount(other), got.Name(), Expectation{Group: got.Group}
		c.add(e, role, AboutCall)
	case original == nil:
		e.Difference = about(Wrong, got, "", "only after a fault, it calls %s at %s", got.call.Label(), got.call.Server)
		e.Name, e.Expectation = e.Name+":extra", c.expect(nil, got, "")
		if !slices.Contains(c.Known.Undoing, got.Group) { // such a call is no mere message
			role = c.Known.of("", e.Name)
		}
		c.add(e, role, AboutCall)
	case c.endsTheSame(got) && c.declared(got, "") == "":
		e.Difference = c.aboutCalls(Twice, original)
		c.excuse(e, SamePut, "")
	case c.mayBeUnavoidable(got) && excused[original] < c.timesInFlight(original):
		excused[original]++
		e.Difference = c.aboutCalls(Twice, original)
		if slices.Contains(c.Known.Keyless, got.Group) {
			c.excuse(e, InFlight, fmt.Sprintf("a %s that was in flight is repeated; %s offers no way to avoid that (--exactly-once makes this a finding)",
				nounOf(got), got.call.Server))
			return
		}
		e.Name += ":in-flight"
		c.add(e, c.Known.of("", e.Name), AboutInFlight)
	default:
		if got.call.Verb == http.MethodPatch && c.copied(got) != nil {
			role = c.given(got, "")
		}
		e.Difference = c.aboutCalls(Twice, original)
		c.add(e, role, AboutRepeat)
	}
}

// mayBeUnavoidable reports whether a call's service has no idempotency keys, or may have none. A call with an amount must
// not be repeated even then. And a program that sends a key knows that there are keys.
func (c *comparison) mayBeUnavoidable(r *Record) bool {
	mayBeKeyless := slices.Contains(c.Known.MayBeKeyless, r.Group) && c.roleOfCall(r) == Result && r.call.Verb != http.MethodPatch &&
		!slices.ContainsFunc(c.baseline[r.Group], c.hasAmount) && r.call.Call.Key == ""
	return (mayBeKeyless || slices.Contains(c.Known.Keyless, r.Group)) && len(c.want[r.Group]) > 0 && c.declared(r, "") == ""
}

// endsTheSame reports whether a call is a PUT or a DELETE whose URL ends as in the allowed end, after the same calls. Both
// only say what is to be there (RFC 9110, 9.2.2).
func (c *comparison) endsTheSame(got *Record) bool {
	lastAt := func(end groups, like *Record) *Record {
		return slices.MaxFunc(append(filter(c.callsOf(end), func(r *Record) bool {
			return r.place == like.place && r.Final()[pathField] == like.Final()[pathField]
		}), like), func(a, b *Record) int { return a.call.ID - b.call.ID })
	}
	want := c.copied(got)
	isRepeat := slices.ContainsFunc(c.got[got.Group], func(r *Record) bool { return r != got && r.Final()[pathField] == got.Final()[pathField] })
	return want != nil && isRepeat && (got.call.Verb == http.MethodPut || got.call.Verb == http.MethodDelete) &&
		c.equal(lastAt(c.want, want), lastAt(c.got, got))
}

// isOvertaken reports whether a PUT is missing only because two jobs in a race have both sent the last value of its URL.
func (c *comparison) isOvertaken(want *Record) bool {
	if c.Test != Race || want.call.Verb != http.MethodPut || c.declared(want, "") != "" {
		return false
	}
	isAtURL := func(r *Record) bool { return r.Final()[pathField] == want.Final()[pathField] }
	wanted, got := filter(c.want[want.Group], isAtURL), filter(c.got[want.Group], isAtURL)
	return len(got) == 1 && got[0].repeats+1 == len(wanted) && c.equal(wanted[len(wanted)-1], got[0])
}

// amountsIn returns the numbers of a record that may be amounts, of this job or of another.
func (b *Model) amountsIn(r *Record) (amounts []float64) {
	for _, name := range keysOf(r.Final()) {
		if amount := b.amountIn(r, name); amount != 0 {
			amounts = append(amounts, amount)
		}
	}
	return amounts
}

// aboutCalls describes a wrong number of calls like r.
func (c *comparison) aboutCalls(kind Kind, r *Record) Difference {
	d := about(kind, r, "", "1 %s, %s", c.Noun, tally(len(c.got[r.Group]), r))
	switch wanted, got := len(c.want[r.Group]), len(c.got[r.Group]); {
	case wanted == got:
		d.Text = fmt.Sprintf("one %s is made twice, and another never", nounOf(r))
	case wanted == 0:
		d.Text = tally(got, r) + " arrived"
	case wanted > 1:
		d.Text = fmt.Sprintf("%s instead of %d", tally(got, r), wanted)
	case got == 0 && r.call.Call.Does == "":
		d.Text += " to " + r.call.Server
	}
	if open := c.openReservations(c.records[1], r.Group); open > 0 {
		d.Text += fmt.Sprintf(", %d not captured or cancelled", open)
	}
	d.Money, d.Expectation = c.hasAmount(r), c.expect(r, nil, "")
	return d
}

// compareKeys judges the repeats that a fake has ignored because of their idempotency key.
func (c *comparison) compareKeys() {
	isReplay := func(op *history.Operation) bool { return op.Call.Replayed }
	for _, group := range keysOf(c.want) {
		r := c.want[group][0]
		allowed := len(filter(c.allowed.Calls(group), isReplay))
		if r.call == nil || len(filter(c.History.Calls(group), isReplay)) <= allowed {
			continue
		}
		d := about(Twice, r, "", "%s gets %s again, with the same key", r.call.Server, r.call.Label())
		d.Name, d.Money = d.Name+":key", c.hasAmount(r)
		d.Expectation = Expectation{Group: group, Count: len(c.want[group]) + allowed, Replays: true}
		role := c.Known.of("", d.Name)
		if role == "" && (!slices.Contains(c.Known.UnknownKeys, group) || c.given(r, "") == AtLeastOnce) {
			c.excuse(entry{Difference: d}, SameKey, r.call.Server+" gets a repeat with the same key, and ignores it")
			continue
		}
		c.add(entry{Difference: d}, role, AboutKey)
	}
}

// faultsOf returns the operations that a fault has hit. That includes one at which a worker was stopped, or kept so long
// that a lease may have expired, or that it has stopped waiting and has made the call again.
func faultsOf(run history.History) []*history.Operation {
	const long = 30 * time.Second
	return run.Where(func(op *history.Operation) bool {
		return op.Fault != "" || slices.ContainsFunc(run.Steps, func(s history.Step) bool {
			if op.Call != nil && s.Event != 0 && s.Event == op.Request.Sequence && s.Time-op.Request.Time > long {
				return run.Of(op.WorkerID).Any(func(again *history.Operation) bool {
					return again.Request.Sequence > s.After && again.Call != nil && again.Command == op.Command && again.Call.Body == op.Call.Body
				})
			}
			return s.Event != 0 && s.Event == op.Reply.Sequence && (s.Kind == "stop" || s.Time-op.Reply.Time > long)
		})
	}).Operations
}

// timesInFlight counts the faults that came while a call like this one was in flight.
func (c *comparison) timesInFlight(want *Record) (count int) {
	heartbeats := Heartbeats(c.Restart)
	for _, fault := range faultsOf(c.History) {
		call := inFlight(c.History, fault, heartbeats)
		if call != nil && slices.ContainsFunc(c.got[want.Group], func(got *Record) bool {
			return got.call.ID == call.ID && (c.equal(want, got) || c.copied(got) == nil)
		}) {
			count++
		}
	}
	return count
}

// inFlight returns the call that was in flight at a fault, or nil. A call is in flight until its worker's next write
// commits, or its next changing call begins. For a worker that is frozen after a write, it is the next call: no check
// can come late enough to stop that.
func inFlight(run history.History, fault *history.Operation, heartbeats map[string]bool) *history.Operation {
	events, last := run.Of(fault.WorkerID).Events(), max(fault.Request.Sequence, fault.Reply.Sequence)
	isFrozen := fault.Fault == "" && fault.Kind == history.Query
	if !isFrozen {
		slices.Reverse(events)
	}
	for _, e := range events {
		switch {
		case e.Sequence > last != isFrozen || heartbeats[ShapeOf(e.Operation)]:
		case e.Kind == history.Query && e.Phase == history.Reply && saves(e) && !isFrozen:
			return nil
		case e.Kind == history.ServiceCall && e.MayChange():
			return e.Operation
		}
	}
	return nil
}

// saves reports whether a query has made a lasting change by the time of its reply.
func saves(e history.Event) bool {
	writes := e.Has(history.CommitName) || len(e.Writes) > 0 ||
		e.Access == history.Changes && e.Handling != history.Receives && e.Handling != history.Returns
	return writes && !e.Idle && !e.InTransaction && !e.FailedOrAwaitsSync()
}

// isTime reports whether a value is a date, or a Unix time near a run in s, ms, µs or ns. Any other large number may be an
// id or an amount.
func isTime(run history.History, value string) bool {
	const near = 7 * 24 * time.Hour
	seconds, isNumber := number(value)
	for isNumber && seconds > 10*float64(max(run.Start.Unix(), 1)) {
		seconds /= 1000
	}
	return timestamp.MatchString(value) && (!isNumber && strings.Index(value, "-") == len("2006") ||
		time.Unix(int64(seconds), 0).Sub(run.Start).Abs() < near)
}

// isSameContent reports whether two records have exactly the same values, apart from times.
func isSameContent(run history.History, a, b *Record) bool {
	return a != b && a.Group == b.Group && !slices.ContainsFunc(keysOf(a.Final(), b.Final()), func(name string) bool {
		one, other := a.Final()[name], b.Final()[name]
		return one != other && !(isTime(run, one) && isTime(run, other))
	})
}
