package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// judgeOutcome judges a job that ends in a state or a place of its own, such as "failed", "review" or a table of dead
// letters. That explains what is missing, so it replaces those differences.
//
// The job has failed if it looks as it does when a service refuses it. That is a finding if the work was done, or if one
// passing error was the cause. Otherwise it is parked, and only the user knows whether somebody looks after it.
func (c *comparison) judgeOutcome() {
	at := c.findOutcome()
	if at < 0 {
		c.subsumeUnderStuck()
		return
	}
	e := c.found[at]
	lacks := slices.ContainsFunc(c.found, isLacking)
	c.found = slices.Delete(c.found, at, at+1)
	c.subsume(func(other entry) bool {
		return other.lacks || other.got == e.got && other.Topic != 0 && other.Kind != Twice || other.isNew && c.isState(other)
	})
	e.Kind, e.Topic, e.lacks, e.Name = Stuck, 0, false, e.Name+":parked"
	if value := c.last(e.got, e.Field); e.Field != "" && value != isSet && len(WordsOf(value)) == 1 && !strings.Contains(e.Field, ".") {
		e.Name, e.Text = e.got.nameOf(e.Field)+":"+value, e.got.nameOf(e.Field)+" is "+shown(value)
	} else if e.Field != "" {
		e.Text = "it sets " + strings.TrimSuffix(e.Name, ":parked")
	}
	e.Expectation = c.expect(nil, e.got, e.Field) // to park the job in another state is a fix too

	call := c.callAtFault()
	var refused groups
	if call != nil {
		refused = c.end(c.lab(Experiment{Refuse: call.Group}))
	}
	looksRefused := e.got.Final()[history.DeadField] != "" || slices.ContainsFunc(lasting(refused[e.Subject]), func(r *Record) bool {
		return e.Field == "" || c.last(r, e.Field) == c.last(e.got, e.Field)
	})
	isDone := call != nil && len(c.got[call.Group]) > len(refused[call.Group])
	inOutage := slices.ContainsFunc(c.History.Steps, func(s history.Step) bool { return s.Kind == "outage" })
	role := c.Known.of(e.got.place, e.Name)
	if role == "" && (looksRefused && isDone || lacks && !inOutage && (looksRefused || c.Told)) {
		role, e.Kind, e.Shape = Result, Lost, Failed
		if call != nil {
			e.Text, e.Money = tally(len(c.got[call.Group]), call)+" arrived, and "+e.Text, c.hasAmount(call)
		}
	}
	if role != Ignore {
		c.add(e, role, AboutParking)
		return
	}
	e.Note = fmt.Sprintf("%s has the role %s: %s", e.Name, role, e.Text)
	c.found = append(c.found, e)
	c.excuseAll(Parked, func(other entry) bool { return other.Name == e.Name })
}

// isLacking reports whether a result is missing, or the job is unfinished.
func isLacking(e entry) bool { return e.lacks && e.Topic == 0 }

// isState reports whether a difference is in a word that is the job's state, or is a message that its broker has given
// up on.
func (c *comparison) isState(e entry) bool {
	return e.got != nil && (e.Field == "" && e.got.Final()[history.DeadField] != "" ||
		c.states[field{e.Subject, e.Field}] && c.isWhole(e.got, e.Field) && isWord(e.got.Final()[e.Field]))
}

// looksDone reports whether a record has the state in which the baseline ends. That is new only beside an end in which
// the request has no effects. Such a job is half done, and not parked.
func (c *comparison) looksDone(e entry) bool {
	return e.Field != "" && slices.ContainsFunc(c.baseline[e.Subject], func(baseline *Record) bool {
		return baseline.id == e.got.id && c.last(baseline, e.Field) == c.last(e.got, e.Field)
	})
}

// findOutcome returns the index of the difference that says what has become of the job, or -1. That is a new state. If
// work is left, and no state says that the job is done, it may also be a new place, or any new value in the job's record,
// or a new state in a row that the job has added.
func (c *comparison) findOutcome() int {
	if states := filter(c.found, func(e entry) bool { return e.isNew && c.isState(e) && !c.looksDone(e) }); len(states) > 0 {
		// The job goes through more states than the account of one attempt does.
		longest := slices.MaxFunc(states, func(a, b entry) int { return len(a.got.states) - len(b.got.states) })
		return slices.IndexFunc(c.found, func(e entry) bool { return e.got == longest.got && e.Field == longest.Field })
	}
	hasState := slices.ContainsFunc(c.statesOfJob(), func(f field) bool { return len(c.want[f.group]) > 0 })
	isUnfinished := slices.ContainsFunc(c.found, func(e entry) bool { return e.lacks && c.states[field{e.Subject, e.Field}] })
	if !slices.ContainsFunc(c.found, isLacking) || hasState && !isUnfinished {
		return -1
	}
	if at := slices.IndexFunc(c.found, func(e entry) bool {
		return e.isNew && e.want != nil && e.want.added && c.isWhole(e.got, e.Field) &&
			isWord(e.want.Final()[e.Field]) && isWord(e.got.Final()[e.Field]) && !c.looksDone(e)
	}); at >= 0 {
		return at
	}
	return slices.IndexFunc(c.found, func(e entry) bool {
		return e.isNew && e.Topic != 0 && (e.Field == "" || c.own[e.Subject] || c.Added == nil)
	})
}

// isFinished reports whether the job has a state, and that is the one in which the baseline ends.
func (c *comparison) isFinished() bool {
	return len(c.states) > 0 && !slices.ContainsFunc(c.statesOfJob(), func(f field) bool {
		return !slices.ContainsFunc(c.got[f.group], func(r *Record) bool {
			return slices.ContainsFunc(c.baseline[f.group], func(done *Record) bool { return c.last(done, f.name) == c.last(r, f.name) })
		})
	})
}

// keepsTrying reports whether the call that got the fault is still repeated in the second half of the run's day.
func (c *comparison) keepsTrying() bool {
	call := c.callAtFault()
	return call != nil && slices.ContainsFunc(c.History.Calls(call.Group), func(op *history.Operation) bool { return op.Request.Time > day/2 })
}

func (b *Model) statesOfJob() (all []field) {
	for f := range b.states {
		all = append(all, f)
	}
	return all
}

// callAtFault returns the call of the baseline that the fault has hit, or else its first call; nil if it makes none.
func (c *comparison) callAtFault() *Record {
	calls, faults := c.callsOf(c.baseline), faultsOf(c.History)
	if len(calls) == 0 {
		return nil
	}
	first := slices.MinFunc(calls, func(a, b *Record) int { return a.call.ID - b.call.ID })
	return cmp.Or(firstOf(calls, func(r *Record) bool { return len(faults) > 0 && faults[0].Has(r.Group) }), first)
}

// subsumeUnderStuck marks what is missing because the job is stuck. But a client that has its success relies on the
// calls, whatever the state is.
func (c *comparison) subsumeUnderStuck() {
	isStuck := func(e entry) bool { return e.Kind == Stuck && e.Topic == 0 }
	if !slices.ContainsFunc(c.found, isStuck) {
		return
	}
	hasClient := len(c.requestsOf(c.History)) > 0
	c.subsume(func(e entry) bool { return e.lacks && !isStuck(e) && !(hasClient && e.Call != nil) })
}
