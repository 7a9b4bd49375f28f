package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// judgeWholeJob makes a finding of a job that has left nothing at all, or everything twice. Each of its tables might be a
// mere log, but not all of them. If the user has declared a role for one, those roles decide.
func (c *comparison) judgeWholeJob() {
	parts := filter(
		c.OfJob(c.Allowed),
		func(f *core.Fact) bool { return !c.own[f.Group] && !c.IsUneven(f.Group) && c.LeavesTrace(f) },
	)
	// A job whose own row says "done" has that effect, and it has it once.
	hasOwnState := slices.ContainsFunc(
		slices.Collect(maps.Keys(c.states)),
		func(f field) bool { return c.own[f.group] },
	)
	if len(parts) == 0 || c.hasDeclaredParts || c.run.Test == NoJob || hasOwnState {
		return
	}
	isGone, isDoubled := true, true
	for _, f := range parts {
		own := len(filter(parts, func(other *core.Fact) bool { return other.Group == f.Group }))
		more := len(filter(c.Groups[f.Group], c.LeavesTrace)) - len(filter(c.Allowed.Groups[f.Group], c.LeavesTrace))
		isGone = isGone && more <= -own
		isDoubled = isDoubled && (!f.Added || more >= own) && c.has(func(e entry) bool {
			return e.Subject == f.Group && e.Kind == Twice &&
				(!f.Added || e.d.Got != nil && c.result.OriginalOf(e.d.Got) != nil)
		})
	}
	for i, e := range c.found {
		isPart := slices.ContainsFunc(parts, func(f *core.Fact) bool { return f.Group == e.Subject })
		if isPart && e.Topic == AboutValue && (isGone && e.Kind == Lost || isDoubled && e.Kind == Twice) {
			c.found[i].Topic = 0
		}
	}
}

// judgeOutcome judges a job that ends in a state or a place of its own, such as "failed", "review" or a table of dead
// letters. That explains what is missing.
//
// The job has failed if it looks as it does when a service refuses it. That is a finding if the work was done, or if one
// passing error was the cause. Otherwise it is parked, and only the user knows whether somebody looks after it.
func (c *comparison) judgeOutcome() {
	at := c.findOutcome()
	if at < 0 {
		// But a client that has its success relies on the calls, whatever the state is.
		isStuck := func(e entry) bool { return e.Kind == Stuck && e.Topic == 0 && e.Shape != Hangs }
		if c.has(isStuck) {
			c.subsume(func(e entry) bool { return e.lacks && !isStuck(e) && (len(c.Replies) == 0 || e.Call == nil) })
		}
		return
	}
	e, lacks := c.found[at], c.has(isLacking) || c.run.Test == KeptError
	c.subsume(func(other entry) bool {
		return other.d.FollowsFrom(e.d) && (other.lacks || other.Topic != 0 || other.isNew)
	})
	got := e.d.Got
	e.Kind, e.Topic, e.lacks, e.Name = Stuck, AboutParking, false, c.ParkingOf(e.d)
	if e.Field == "" {
		e.Field = c.newWordIn(got)
	}
	if e.Field != "" && strings.HasSuffix(e.Name, ":parked") && e.d.Field != "" {
		e.Text = "it sets " + e.d.Name()
	} else if e.Field != "" {
		e.Text = got.Name(e.Field) + " is " + shown(got.Final()[e.Field])
	}
	e.Expectation = c.expect(nil, got, e.Field) // to park the job in another state is a fix too
	call, refused := c.callAtFault(), &core.End{}
	if call != nil {
		refused = c.EndOf(c.lab(Experiment{Refuse: call.Group}))
	}
	looksRefused := got.Final()[history.DeadField] != "" ||
		slices.ContainsFunc(refused.Lasting(e.Subject), func(f *core.Fact) bool {
			return e.Field == "" || c.last(f, e.Field) == c.last(got, e.Field)
		})
	isDone := call != nil && countNew(c.End, call.Group) > countNew(refused, call.Group)
	inOutage := slices.ContainsFunc(c.History.Steps, func(s history.Step) bool { return s.Kind == "outage" })
	if c.Known.Of(got.Place, e.Name) != "" {
		e.Topic = 0
	} else if looksRefused && isDone || lacks && !inOutage && (looksRefused || c.run.Told) {
		e.Kind, e.Shape, e.Topic = Lost, Failed, 0
		if call != nil {
			e.Text, e.Money = tally(countNew(c.End, call.Group), call)+" arrived, and "+e.Text, c.hasAmount(call)
		}
	}
	c.found[at] = e
}

// isLacking reports whether a result is missing, or the job is unfinished.
func isLacking(e entry) bool { return e.lacks && e.Topic == 0 }

// newWordIn returns a field in which a fact that stays in its queue has got a word that it never has in the allowed end; or "".
func (c *comparison) newWordIn(got *core.Fact) string {
	want := firstOf(c.Allowed.Groups[got.Group], (*core.Fact).IsTransient)
	return append(filter(got.Changed(), func(name string) bool {
		return want != nil && core.IsWord(got.Final()[name]) && !c.IsGenerated(got.Group, name) && !c.GoesThrough(want, got, name)
	}), "")[0]
}

// findOutcome returns the index of the harm that says what has become of the job, or -1. That is a new state. If work is left,
// and no state says that the job is done, it may also be a new word in a row that the job has added, a new place, or any new
// value in the job's row.
//
//nolint:gocyclo // split it when you change it
func (c *comparison) findOutcome() int {
	isWordIn := func(f *core.Fact, name string) bool {
		return !c.IsGenerated(f.Group, name) && core.IsWord(f.Final()[name])
	}
	// The state in which the baseline ends is new only beside an end without the request. Such a job is half done, and not parked.
	isNew := func(e entry) bool {
		return e.isNew && !e.Follows && !slices.ContainsFunc(c.Usual.Groups[e.Subject], func(f *core.Fact) bool {
			return e.Field != "" && f.ID == e.d.Got.ID && c.last(f, e.Field) == c.last(e.d.Got, e.Field)
		})
	}
	best := -1
	for i, e := range c.found { // the job goes through more states than the account of one attempt does
		if isNew(e) &&
			(e.Field == "" && e.d.Got.Final()[history.DeadField] != "" || c.states[field{e.Subject, e.Field}] && isWordIn(e.d.Got, e.Field)) &&
			(best < 0 || len(e.d.Got.States) > len(c.found[best].d.Got.States)) {
			best = i
		}
	}
	hasState := slices.ContainsFunc(
		slices.Collect(maps.Keys(c.states)),
		func(f field) bool { return len(c.Allowed.Groups[f.group]) > 0 },
	)
	if best >= 0 || !c.has(isLacking) ||
		hasState && !c.has(func(e entry) bool { return e.lacks && c.states[field{e.Subject, e.Field}] }) {
		return best
	}
	for _, is := range []func(entry) bool{
		func(e entry) bool {
			return isNew(e) && e.Field != "" && e.d.Want.Added && isWordIn(e.d.Want, e.Field) && isWordIn(e.d.Got, e.Field)
		},
		func(e entry) bool {
			return e.d.Want == nil && e.lacks && (c.own[e.Subject] || c.Added == nil) && c.newWordIn(e.d.Got) != ""
		},
		func(e entry) bool {
			return e.isNew && e.Topic != 0 && (e.Field == "" || c.own[e.Subject] || c.Added == nil)
		},
	} {
		if at := slices.IndexFunc(c.found, is); at >= 0 {
			return at
		}
	}
	return -1
}

// callAtFault returns the call of the baseline that the fault has hit, or else its first call; nil if it makes none.
func (c *comparison) callAtFault() *core.Fact {
	calls, faults := c.callsOf(c.Usual), c.History.Faults()
	if len(calls) == 0 {
		return nil
	}
	first := slices.MinFunc(calls, func(a, b *core.Fact) int { return a.Call.ID - b.Call.ID })
	return cmp.Or(firstOf(calls, func(r *core.Fact) bool { return len(faults) > 0 && faults[0].Has(r.Group) }), first)
}

// judgeReplies relates the harms to what the clients were told, and to a program that no longer starts.
func (c *comparison) judgeReplies() {
	// If the fault has hit another program, the missing work may be why this one fails.
	if faults := c.History.Faults(); c.has(
		func(e entry) bool { return e.Kind == WontStart && (len(faults) == 0 || faults[0].Worker == e.Subject) },
	) {
		c.subsume(func(e entry) bool { return e.lacks })
	}
	for _, reply := range c.Replies {
		isWithheld := !slices.ContainsFunc(
			c.Allowed.Replies,
			func(f *core.Fact) bool { return f.Group == reply.Group && f.ID == reply.ID && f.Last().Status > 0 },
		)
		refused := c.History.RefusedRepeat(reply.Copies)
		for i, e := range c.found {
			want := e.d.Want
			switch {
			case c.Told(reply) == history.Refused && !reply.IsRead() && isWithheld && e.Shape != Refused && e.d.Fact().Kind != core.ProgramKind && (want == nil || !want.Added && len(want.States) == 1):
				if calls, isCount := strings.CutPrefix(e.Text, "1 "+c.Noun+", "); isCount && e.Kind == Twice {
					e.Text = "there are " + calls // of two jobs, only the other one counts
				}
				c.found[i].Kind, c.found[i].Shape, c.found[i].Text = Lost, Refused, fmt.Sprintf(
					"the client is told %s, but %s",
					reply.Last().StatusText(),
					e.Text,
				)
			case refused != nil && e.d.Got == nil && want.Place == refused.To && slices.ContainsFunc(c.Groups[want.Group], (*core.Fact).IsTransient):
				c.found[i].Shape, c.found[i].Topic, c.found[i].Follows = Discarded, 0, false
				c.found[i].Text = fmt.Sprintf(
					"%s can never succeed, and its %s is deleted",
					reply.Copies[0].Label(),
					nounOf(want),
				)
			}
		}
	}
	// A form that comes back with 200 in place of the 303 may be a refusal. All else then depends on that.
	if at := slices.IndexFunc(c.found, func(e entry) bool { return e.Topic == AboutStatus }); at >= 0 {
		if c.has(func(e entry) bool { return e.Topic != AboutStatus && !e.lacks }) ||
			c.found[at].d.Want.Last().Status == 0 {
			c.found[at].Follows = c.has(func(e entry) bool { return e.Topic == 0 })
			return
		}
		for _, e := range filter(c.found, isLacking) {
			c.found[at].Kind, c.found[at].Text = e.Kind, c.found[at].Text+", "+e.Text
			break
		}
		if c.has(isLacking) && c.isNothingDone() {
			c.subsume(func(e entry) bool { return e.Topic != AboutStatus })
		}
	}
}

// isNothingDone reports whether the run has none of the job's calls and amounts.
func (c *comparison) isNothingDone() bool {
	return !slices.ContainsFunc(c.OfJob(c.End), func(f *core.Fact) bool { return f.Call != nil && c.hasAmount(f) })
}
