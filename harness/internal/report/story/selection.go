package story

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file fits the ranked lines of a failure on one screen.

// roomOf gives, for each rank, the length up to which a story takes such lines, and how many of them at most. The limits
// leave room for the lower ranks, and don't pad a story that is already complete.
var roomOf = [...]struct{ upTo, most int }{
	fault: {8, 8}, cause: {14, 5}, checked: {14, 10}, novel: {17, 10}, related: {19, 4}, logged: {20, 2}, repeated: {12, 3},
	common: {8, 4},
}

// maxMissing is how many lines of the baseline a story shows.
const maxMissing = 3

// selected returns the lines that fit, and a line that counts the checked changes among the others, if there are any.
func (d *difference) selected() (lines, omitted []Line) {
	candidates := d.withoutRepeats()
	var kept []int
	causes := 0 // they take no room from the lower ranks, which show their consequences
	for r := fault; r > unranked; r-- {
		own := items.Filter(candidates, func(i int) bool { return d.lines[i].rank == r })
		room := max(0, min(roomOf[r].upTo-len(kept)+causes, roomOf[r].most))
		switch {
		case len(own) <= room:
		case r == checked && d.AllChanges == "": // no command shows the others
		case r == checked || r == fault: // how it begins, and how it ends
			own = slices.Concat(own[:room-room/2], own[len(own)-room/2:])
		default:
			slices.SortStableFunc(own, func(a, b int) int { return d.distance(a) - d.distance(b) })
			own = own[:room]
		}
		kept = append(kept, own...)
		if r == cause {
			causes = len(own)
		}
	}
	requests := d.requestsBehind(kept)
	left := len(items.Filter(d.lines, Line.isCheckedEffect))
	for i, l := range d.lines {
		isOfShownRequest := l.isAction() && requests[l.op]
		if !isOfShownRequest && !slices.Contains(kept, i) {
			continue
		}
		lines = append(lines, l)
		if l.isCheckedEffect() {
			left -= 1 + l.Repeats
		}
	}
	if left > 0 && d.AllChanges != "" {
		omitted = []Line{{What: fmt.Sprintf("… and %d more of the checked changes and calls: %s prints all", left, d.AllChanges)}}
	}
	return lines, omitted
}

// requestsBehind returns the requests and webhooks of which a story shows both the arrival and the response: those among
// the kept lines, and those whose handlers have made the kept writes.
func (d *difference) requestsBehind(kept []int) map[*history.Operation]bool {
	requests := map[*history.Operation]bool{}
	for _, i := range kept {
		switch l := d.lines[i]; {
		case l.isAction() && l.op.IsInput():
			requests[l.op] = true
		case l.request != nil && len(l.changes) > 0:
			requests[l.request] = true
		}
	}
	return requests
}

// distance orders the lines of one rank: the requests that frame the others, and then those nearest to the fault.
func (d *difference) distance(index int) int {
	if l := d.lines[index]; l.Side != "" && l.op.IsInput() {
		return 0
	}
	return max(index-d.faultAt, d.faultAt-index)
}

// withoutRepeats returns the indexes of the ranked lines. It folds the lines of one actor that do the same, before or after
// the fault, into the first one. The last change of a checked value stays, as it is the final state.
func (d *difference) withoutRepeats() (kept []int) {
	groups := map[string][]int{}
	for i, l := range d.lines {
		if d.AllChanges == "" && l.isCheckedEffect() {
			d.raise(i, checked)
		}
		switch {
		case d.lines[i].rank == unranked:
		case d.AllChanges == "" && l.isCheckedEffect() && !d.periodic[l.shape]:
			kept = append(kept, i)
		default:
			same := cmp.Or(l.shape, l.What)
			if l.isQuery {
				same = l.key
			}
			key := fmt.Sprintln(l.Who(), l.Worker, l.Side, same, i > d.faultAt)
			groups[key] = append(groups[key], i)
		}
	}
	for _, group := range groups {
		first := &d.lines[group[0]]
		last := group[len(group)-1]
		if len(group) == 2 && !first.isQuery {
			kept = append(kept, group...)
			continue
		}
		endsOtherwise := first.isCheckedEffect() && first.key != d.lines[last].key
		if endsOtherwise || d.lines[last].rank > first.rank {
			kept = append(kept, last)
			group = group[:len(group)-1]
		}
		for _, i := range group {
			d.raise(group[0], d.lines[i].rank)
			if !first.isQuery && d.lines[i].What != first.What {
				first.Varies = true
			}
		}
		kept = append(kept, group[0])
		first.Repeats = len(group) - 1
	}
	slices.Sort(kept)
	return kept
}

// missingLines returns the writes, calls and responses that only the baseline has. If they are many, it returns the first
// one, with which the runs diverge, and then those that a check reads.
func (d *difference) missingLines() (lines []Line) {
	var distinct []Line
	for _, l := range d.missing {
		at := slices.IndexFunc(distinct, func(other Line) bool { return other.shape == l.shape })
		isClientsResponse := l.status != "" && l.op.Webhook == nil
		if at >= 0 {
			distinct[at].Repeats++
		} else if l.Done != "" || isClientsResponse {
			distinct = append(distinct, l)
		}
	}
	count := len(distinct)
	for i := count - 1; i > 0 && len(distinct) > maxMissing; i-- {
		if !distinct[i].isChecked {
			distinct = slices.Delete(distinct, i, i+1)
		}
	}
	for _, l := range distinct[:min(len(distinct), maxMissing)] {
		if l.status != "" {
			l.What += " for " + l.op.Verb + " " + history.PathPattern(l.op.Object)
		}
		l.Varies = true
		lines = append(lines, Line{What: "only without the fault: " + l.Worker + " " + l.sentence()})
	}
	return lines
}
