package judge

import (
	"slices"
	"strings"
)

// accountForRest gives a fate to each difference that the comparison of the two ends has not shown. It looks at all
// records, with nothing left out. What no rule covers becomes a question, so a gap in the judge can't pass in silence.
func (c *comparison) accountForRest() {
	judged := map[string]bool{}
	for _, e := range slices.Concat(c.found, c.following, c.excused) {
		judged[e.Subject], judged[e.Subject+" "+e.Field] = true, true
		for _, r := range filter([]*Record{e.want, e.got}, func(r *Record) bool { return r != nil }) {
			judged[r.Group] = true
		}
	}
	wanted, got := grouped(withExpired(c.records[0], c.expiring)), grouped(withExpired(c.records[1], c.expiring))
	for _, group := range keysOf(wanted, got) {
		r := slices.Concat(wanted[group], got[group])[0]
		c.compareRepeatedPuts(wanted[group], got[group])
		c.compareMixed(r, wanted[group], got[group])
		for _, isBackground := range []bool{true, false} {
			belongs := func(r *Record) bool { return c.background.adds(r) == isBackground }
			one, other := filter(lasting(wanted[group]), belongs), filter(lasting(got[group]), belongs)
			for _, d := range rawDifferences(r, one, other) {
				switch rule := c.ruleFor(slices.Concat(one, other), d.Field, isBackground); {
				case (rule == InFile || rule == VaryingCount) && c.declared(r, d.Field) == Result:
					c.add(entry{Difference: d}, Result, 0)
				case judged[group+" "+d.Field] && rule != Background: // there, only the job's part is judged
				case rule != "":
					c.excuse(entry{Difference: d}, rule, "")
				case !judged[group]:
					c.add(entry{Difference: d}, c.given(r, d.Field), AboutValue)
				}
			}
		}
	}
}

// rawDifferences compares the records of a group like r: how many are added and removed, and else each field.
func rawDifferences(r *Record, wanted, got []*Record) (all []Difference) {
	comesOrGoes := func(r *Record) bool { return r.added || r.Final() == nil }
	if one, other := len(filter(wanted, comesOrGoes)), len(filter(got, comesOrGoes)); one != other {
		return []Difference{about(Wrong, r, "", "%s instead of %d", tally(other, r), one)}
	}
	for _, name := range fieldsOf(slices.Concat(wanted, got)...) {
		if one, other := newValues(wanted, name), newValues(got, name); !slices.Equal(one, other) {
			all = append(all, about(Wrong, r, name, "%s is %s instead of %s", r.nameOf(name), listOf(other), listOf(one)))
		}
	}
	return all
}

// newValues returns the values that a run has left in a field, sorted.
func newValues(records []*Record, name string) (values []string) {
	for _, r := range records {
		if value := canonical(r.Final()[name]); r.added || r.Final() != nil && value != canonical(r.states[0][name]) {
			values = append(values, value)
		}
	}
	return slices.Sorted(slices.Values(values))
}

// canonical is the same for 49.00 and 49.
func canonical(text string) string {
	if strings.Contains(text, ".") && plainNumber.MatchString(text) {
		return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

func listOf(values []string) string {
	if len(values) == 0 {
		return "unchanged"
	}
	return shown(strings.Join(values, " and "))
}

// ruleFor returns the rule that keeps a field of some records out of an end, or their number if the name is empty.
func (b *Model) ruleFor(records []*Record, name string, isBackground bool) Rule {
	switch r := records[0]; {
	case b.isIgnored(r, name):
		return Ignored
	case r.IsFile():
		return InFile
	case isBackground || name != "" && slices.ContainsFunc(records, func(r *Record) bool { return b.background.moves(r, name) }):
		return Background
	case name != "" && (!b.isWhole(r, name) || slices.ContainsFunc(records, func(r *Record) bool { return b.isID(r, name) })):
		return Generated
	case b.uneven[r.Group]:
		return VaryingCount
	}
	return ""
}

// compareMixed judges what the background hides of a group like r, if the job is known to have a part in that, or the
// user has declared it a result.
func (c *comparison) compareMixed(r *Record, wanted, got []*Record) {
	for _, name := range append(fieldsOf(slices.Concat(wanted, got)...), "") {
		if !c.background.mixed[field{r.Group, name}] || c.isIgnored(r, name) {
			continue
		}
		one, other := c.background.count(wanted, name), c.background.count(got, name)
		d := about(Twice, r, name, "%s changes %d times instead of %d", r.nameOf(name), other, one)
		if other < one {
			d.Kind = Lost
		}
		if name == "" {
			d.Expectation = c.counting(c.records[0], r.Group, nil)
		} else if len(got) > 0 {
			d.Expectation = c.expect(nil, got[0], name)
		}
		if one != other {
			c.add(entry{Difference: d, lacks: other < one}, c.given(r, name), AboutValue)
		}
	}
}

// compareRepeatedPuts judges the calls that have no record, as they only repeat the one before.
func (c *comparison) compareRepeatedPuts(wanted, got []*Record) {
	count := func(records []*Record) (repeats int) {
		for _, r := range records {
			repeats += r.repeats
		}
		return repeats
	}
	if count(got) <= count(wanted) {
		return
	}
	r := got[0]
	e := entry{Difference: about(Twice, r, "", "%s gets %s again", r.call.Server, r.call.Label())}
	e.Expectation = Expectation{Group: r.Group, Count: len(wanted) + count(wanted), Replays: true}
	if c.declared(r, "") == Result {
		c.add(e, Result, 0)
	} else {
		c.excuse(e, SamePut, "")
	}
}

// compareUneven judges a group whose size differs between the runs without a fault, by no more than it does there.
func (c *comparison) compareUneven(r *Record) {
	size := func(end groups) int { return len(lasting(end[r.Group])) }
	spread, excess := size(c.later)-size(c.baseline), size(c.got)-size(c.want)
	e := entry{Difference: about(Twice, r, "", "%s instead of %d", tally(size(c.got), r), size(c.want)), lacks: excess < 0}
	if e.Expectation = c.counting(c.records[0], r.Group, nil); e.lacks {
		e.Kind = Lost
	}
	if excess < min(spread, 0) || excess > max(spread, 0) {
		c.add(e, c.given(r, ""), AboutValue)
	}
	inBoth := func(r *Record) bool {
		isSame := func(other *Record) bool { return !other.added && other.id == r.id }
		return !r.added && slices.ContainsFunc(c.baseline[r.Group], isSame) == slices.ContainsFunc(c.later[r.Group], isSame)
	}
	c.compareOld(filter(c.want[r.Group], inBoth), filter(c.got[r.Group], inBoth))
}
