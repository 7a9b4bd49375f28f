package judge

import (
	"fmt"
	"maps"
	"slices"

	"lostreply/harness/history"
)

// compareStores compares the rows, keys and messages.
func (c *comparison) compareStores() {
	for _, group := range keysOf(c.want, c.got) {
		all := slices.Concat(c.want[group], c.got[group])
		if len(all) == 0 {
			continue
		}
		if c.uneven[group] {
			c.compareUneven(all[0])
			continue
		}
		if all[0].call == nil {
			isNew := func(r *Record) bool { return r.added && !r.isTransient() }
			c.compareAdded(filter(c.want[group], isNew), filter(c.got[group], isNew))
			isOld := func(r *Record) bool { return !r.added }
			c.compareOld(filter(c.want[group], isOld), filter(c.got[group], isOld))
		}
		c.compareWording(group)
		c.compareSharing(lasting(c.want[group]), lasting(c.got[group]))
	}
}

// compareSharing finds two records with the same number, such as that of an invoice or an order, where the allowed end
// has another in each.
func (c *comparison) compareSharing(wanted, got []*Record) {
	if len(wanted) < 2 || len(wanted) != len(got) || !wanted[0].added {
		return
	}
	repeated := func(records []*Record, name string) *Record {
		return firstOf(records, func(r *Record) bool {
			return len(filter(records, func(other *Record) bool { return other.Final()[name] == r.Final()[name] })) > 1
		})
	}
	for _, name := range keysOf(wanted[0].Final()) {
		isNumbered := c.numbered[field{wanted[0].Group, name}]
		if !isNumbered && (c.Test != Race || !c.isWhole(wanted[0], name) || wanted[0].call != nil) || repeated(wanted, name) != nil {
			continue
		}
		r := repeated(got, name)
		if r == nil || !hasDigit(r.Final()[name]) {
			continue
		}
		d := about(Wrong, r, name, "%s have the same %s, %s", tally(2, r), name, shown(r.Final()[name]))
		d.Shape, d.Expectation = Shared, Expectation{Group: r.Group, With: State{name: r.Final()[name]}, Count: 1}
		role := c.given(r, name)
		if role == "" && r.call != nil {
			role = c.roleOfCall(r)
		} else if role == "" {
			role = c.roleOfRecord(r)
		}
		if role == Result && r.call == nil {
			c.subsume(func(e entry) bool { return e.Subject == r.Group && (e.Field == name || e.Field == "") })
		}
		c.add(entry{Difference: d, want: r, got: r}, role, AboutValue)
	}
}

// compareOld compares the records that existed before the run. One that a run has not changed is as it began.
func (c *comparison) compareOld(wanted, got []*Record) {
	isSame := func(want, got *Record) bool { return want.id == got.id && want.id != "" }
	wanted, got = unmatched(wanted, got, isSame, c.compareRecords)
	wanted, got = c.withoutEqual(wanted, got) // the setup may give them random ids
	for _, want := range wanted {
		c.compareRecords(want, want.with(want.states[0]))
	}
	for _, r := range got {
		c.compareRecords(r.with(r.states[0]), r)
	}
}

// compareNew compares the records that the runs have added. Each without an equal partner gets the nearest one.
func (c *comparison) compareNew(wanted, got []*Record) {
	c.compareExpiries(wanted, got)
	_, allowedRepeats := splitRepeats(c.allowed, wanted)
	firsts, repeats := splitRepeats(c.History, got)
	allowed := min(len(repeats), len(allowedRepeats))
	wanted, got = c.withoutEqual(wanted, append(firsts, repeats[:allowed]...))
	for _, want := range wanted {
		others := filter(got, func(r *Record) bool { return c.copied(r) == nil })
		if len(others) == 0 {
			e := entry{Difference: c.aboutCount(Lost, want), want: want, lacks: true}
			c.add(e, c.roleOfRecord(want), AboutValue)
			continue
		}
		nearest := slices.MinFunc(others, func(a, b *Record) int { return len(c.differing(want, a)) - len(c.differing(want, b)) })
		got = filter(got, func(r *Record) bool { return r != nearest })
		c.compareRecords(want, nearest)
	}
	for _, r := range append(got, repeats[allowed:]...) {
		c.judgeExtra(r)
	}
}

// splitRepeats sets the messages apart that repeat an earlier one. Texts with a generated id all count as equal. So a second
// "bill 1" would otherwise pass for "ship 1".
func splitRepeats(run history.History, records []*Record) (firsts, repeats []*Record) {
	for _, r := range records {
		if r.kind == history.MessageEffect && slices.ContainsFunc(firsts, func(first *Record) bool { return isSameContent(run, r, first) }) {
			repeats = append(repeats, r)
		} else {
			firsts = append(firsts, r)
		}
	}
	return firsts, repeats
}

// aboutCount describes a wrong number of records like r.
func (c *comparison) aboutCount(kind Kind, r *Record) Difference {
	count := func(end groups) int {
		return len(filter(lasting(end[r.Group]), func(r *Record) bool { return r.added }))
	}
	d := about(kind, r, "", "%s instead of %d", tally(count(c.got), r), count(c.want))
	switch wanted, got := count(c.want), count(c.got); {
	case got == wanted || got < wanted && kind == Twice:
		d.Text = fmt.Sprintf("one %s is doubled, and another is missing", nounOf(r))
	case got == 0 && wanted == 1:
		d.Text = tally(0, r)
	case wanted == 0:
		d.Text = "it leaves " + tally(count(c.got), r)
	}
	d.Money, d.Expectation = c.hasAmount(r), c.expect(r, nil, "")
	return d
}

// judgeExtra judges a record for which the allowed end has no partner.
func (c *comparison) judgeExtra(r *Record) {
	e := entry{Difference: c.aboutCount(Twice, r), got: r}
	passing := firstOf(c.want[r.Group], (*Record).isTransient)
	isRepeat := slices.ContainsFunc(lasting(c.got[r.Group]), func(other *Record) bool { return isSameContent(c.History, r, other) })
	switch allowed := lasting(slices.Concat(c.want[r.Group], c.baseline[r.Group])); {
	case r.kind == history.MessageEffect && len(allowed) > 0 && isRepeat && slices.Contains(c.Known.Keyless, r.place) && c.declared(r, "") == "":
		c.excuse(e, SameMessage, r.object+" gets the same message again, which its consumer must ignore (--exactly-once makes this a finding)")
	case passing != nil && c.copied(r) == nil:
		c.judgeLeftover(passing, r)
	case len(allowed) == 0:
		e.Kind, e.isNew = Wrong, true
		if r.Final()[history.DeadField] != "" {
			e.Text = "its message is dead, in " + r.object
		}
		c.add(e, c.givenToRecord(r), AboutValue)
	case slices.ContainsFunc(allowed, func(like *Record) bool { return c.isCopy(like, r) }):
		role := c.roleOfRecord(r)
		// The program takes care to add it only once: two jobs in turn do.
		if role == "" && c.Test == Race && len(lasting(c.want[r.Group])) == len(lasting(c.baseline[r.Group])) && c.copied(r) != nil {
			role = Result
		}
		c.add(e, role, AboutValue)
	default: // it says something else than the job's records do, as a line about an error would
		c.add(e, c.givenToRecord(r), AboutValue)
	}
}

// isCopy reports whether two records differ at most in numbers, such as the balance after each.
func (c *comparison) isCopy(want, got *Record) bool {
	return !slices.ContainsFunc(c.differing(want, got), func(name string) bool { return c.saysOtherwise(want, got, name) })
}

// judgeLeftover judges a record that the allowed end removes, such as a job in a queue.
func (c *comparison) judgeLeftover(want, got *Record) {
	d := about(Stuck, got, "", "the job stays in %s", got.object)
	if !maps.Equal(got.Final(), got.states[0]) {
		d.Shape = Midway
	}
	d.Expectation = c.expect(nil, got, "")
	role := c.givenToRecord(got)
	if role == "" && (c.own[got.Group] || got.kind == history.MessageEffect) {
		role = Result
	} else if role == "" {
		d.Text = fmt.Sprintf("1 %s is never removed", nounOf(got))
	}
	c.add(entry{Difference: d, want: want, got: got, lacks: true}, role, AboutValue)
	for _, name := range filter(keysOf(got.Final()), func(name string) bool { return got.moves(name) > 0 }) {
		if value := c.last(got, name); isWord(value) && !c.passes(want, name, value) {
			d := about(Wrong, got, name, "%s is %s", got.nameOf(name), shown(value))
			d.Expectation = c.expect(nil, got, name)
			c.add(entry{Difference: d, want: want, got: got, isNew: true}, c.given(got, name), AboutValue)
		}
	}
}

// passes reports whether a field of a record has had a value at some time.
func (c *comparison) passes(r *Record, name, value string) bool {
	return slices.ContainsFunc(r.states, func(state State) bool { return state != nil && c.value(r, state, name) == value })
}

// compareRecords judges each field in which a record ends otherwise than its partner in the allowed end.
func (c *comparison) compareRecords(want, got *Record) {
	switch {
	case want.Final() == nil && got.Final() != nil:
		d := about(Lost, got, "", "1 %s is not removed", nounOf(got))
		d.Expectation = c.expect(nil, got, "")
		c.add(entry{Difference: d, want: want, got: got, lacks: true}, c.roleOfRecord(want), AboutValue)
	case want.Final() != nil && got.Final() == nil:
		c.add(entry{Difference: about(Lost, got, "", "1 %s is removed", nounOf(got)), got: got}, c.roleOfRecord(got), AboutValue)
	default:
		for _, name := range c.differing(want, got) {
			c.compareField(want, got, name)
		}
		c.compareMoves(want, got)
	}
}

// compareField judges a field that ends with another value.
func (c *comparison) compareField(want, got *Record, name string) {
	wanted, value := c.last(want, name), c.last(got, name)
	d := about(Wrong, want, name, "%s is %s instead of %s", want.nameOf(name), shown(value), shown(wanted))
	d.Expectation = c.expect(want, got, name)
	e, role := entry{Difference: d, want: want, got: got}, c.roleOfField(want, got, name)
	isState := c.states[field{want.Group, name}]
	_, isNumber := number(wanted)
	step, excess := want.distance(name), got.distance(name)-want.distance(name)
	e.Money = c.HoldsAmounts(want.Group, name) || c.isAmountField(got, name)
	if c.background.moves(want, name) { // its value is not the real one: see withoutNoise
		e.Text = fmt.Sprintf("the %s moves %s by %.10g instead of %.10g", c.Noun, want.nameOf(name), got.distance(name), step)
	}
	isMovedDate := c.motions[field{want.Group, name}] == byStep && !dateOf(wanted).IsZero()
	if role == "" && isMovedDate && !c.own[want.Group] {
		role = Result
	}
	switch passed := c.passes(want, name, value); {
	case (isNumber && step*excess > 0 || isMovedDate && value > wanted) && got.moves(name) > want.moves(name):
		e.Kind = Twice
	case c.isAboutOrder():
	case passed && isState && (c.own[want.Group] || want.added || len(want.states) > 2):
		e.Kind, e.lacks, e.Text = Stuck, true, fmt.Sprintf("%s stays %s", want.nameOf(name), shown(value))
		if value != c.value(want, want.states[0], name) {
			e.Shape = Midway
		}
	case passed:
		e.Kind, e.isPassing, e.lacks = Lost, true, wanted != c.value(want, want.states[0], name)
	default:
		e.isNew = !isNumber || isState
	}
	// The job's state is a result if it is not reached, or is another word. A number may be a count beside the state.
	if role == "" && isState && (c.passes(want, name, value) || isWord(value) && value != isSet) {
		role = Result
	}
	c.add(e, role, AboutValue)
}

// compareExpiries finds a row that the allowed end deletes when it is old, and that the run has kept for twice as long.
func (c *comparison) compareExpiries(wanted, got []*Record) {
	hasExpired := func(r *Record) bool { return len(r.dates) > len(r.states) }
	if len(wanted) == 0 || slices.ContainsFunc(wanted, func(r *Record) bool { return !hasExpired(r) }) {
		return
	}
	life, end := wanted[0].dates[len(wanted[0].dates)-1].Sub(wanted[0].dates[0]), c.History.Start
	for _, op := range c.History.Operations {
		if at := c.History.Start.Add(op.Reply.Time); at.After(end) {
			end = at
		}
	}
	if r := firstOf(got, func(r *Record) bool { return !hasExpired(r) && end.Sub(r.dates[len(r.dates)-1]) > 2*life }); r != nil {
		d := about(Stuck, r, "", "1 %s is never removed", nounOf(r))
		d.Expectation = Expectation{Group: r.Group}
		c.add(entry{Difference: d, want: wanted[0], got: r}, c.given(r, ""), AboutValue)
	}
}
