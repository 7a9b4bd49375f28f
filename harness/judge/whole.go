package judge

import "slices"

// judgeWholeJob makes a finding of a job that has left nothing at all, or everything twice. Each of its tables might be a
// mere log, but not all of them. If the user has declared a role for one, those roles decide.
func (c *comparison) judgeWholeJob() {
	parts := filter(c.ofJob(c.want), func(r *Record) bool { return !c.own[r.Group] && !c.uneven[r.Group] && c.leavesTrace(r) })
	if len(parts) == 0 || c.hasDeclaredParts || c.Test == NoJob {
		return
	}
	size := func(end groups, r *Record) int { return len(filter(end[r.Group], c.leavesTrace)) }
	isGone, isDoubled := true, true
	for _, r := range parts {
		own := len(grouped(parts)[r.Group])
		isGone = isGone && size(c.got, r) <= size(c.want, r)-own
		isDoubled = isDoubled && (!r.added || size(c.got, r) >= size(c.want, r)+own) && slices.ContainsFunc(c.found, func(e entry) bool {
			return e.Subject == r.Group && e.Kind == Twice && (!r.added || e.got != nil && c.isCopy(r, e.got))
		})
	}
	// A job whose own row says "done" has that effect, and it has it once.
	if slices.ContainsFunc(c.statesOfJob(), func(f field) bool { return c.own[f.group] }) {
		return
	}
	for i, e := range c.found {
		isPart := slices.ContainsFunc(parts, func(r *Record) bool { return r.Group == e.Subject })
		if isPart && e.Topic == AboutValue && (isGone && e.Kind == Lost || isDoubled && e.Kind == Twice) {
			c.found[i].Topic = 0
		}
	}
}

// leavesTrace reports whether a record is added or removed for good, or changed in more than a time stamp.
func (b *Model) leavesTrace(r *Record) bool {
	return r.Lasts() || r.Final() != nil && slices.ContainsFunc(r.Changed(), func(name string) bool { return b.motions[field{r.Group, name}] != irregular })
}
