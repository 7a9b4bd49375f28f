package plan

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
)

// This file serializes a job's injection points as an outline, and compares that with a previously saved outline.

// Outline returns one line per injection point, such as "web: update orders (3fa2)". The lines are stable across try
// sessions, and are saved in the points file to detect changes.
func (pl *Plan) Outline() (lines []string) {
	for _, p := range pl.outlined() {
		lines = append(lines, p.Worker+": "+pl.describe(p))
	}
	return lines
}

// outlined returns the injection points that [Plan.Outline] lists for change detection. They are grouped by worker,
// because the order between workers may vary.
func (pl *Plan) outlined() []Point {
	points := slices.Concat(pl.Points, pl.reads, pl.senderPoints())
	points = slices.DeleteFunc(points, func(p Point) bool { return p.Routine || p.readsAgain })
	slices.SortStableFunc(points, func(a, b Point) int { return cmp.Or(cmp.Compare(a.Worker, b.Worker), a.ID-b.ID) })
	return points
}

// sqlValue matches a string literal or a number in SQL.
var sqlValue = regexp.MustCompile(`'[^']*('|$)|\w*\d[\w.]*`)

// checksumOf returns a 16-bit checksum of a query that ignores literals and parameters.
func checksumOf(query string) uint32 {
	query, _, _ = strings.Cut(query, "\n$1 = ") // drop the bound parameters
	bare := sqlValue.ReplaceAllString(query, "")
	if strings.HasSuffix(query, "…") { // the truncation point depends on the lengths of the values
		bare = history.Truncate(bare, history.MaxShownBytes/8)
	}
	return crc32.ChecksumIEEE([]byte(strings.Join(strings.Fields(bare), ""))) >> 16
}

func (pl *Plan) describe(p Point) (text string) {
	hasSameKey := func(op *history.Operation) bool { return op.Call.Key == p.Call.Key }
	switch {
	case p.Call != nil && p.Call.Key == "":
		text = p.Event
	case p.Call != nil && slices.ContainsFunc(pl.Calibration.Later.Calls(p.Event), hasSameKey):
		text = p.Event + ", with the same key in each run"
	case p.Call != nil:
		text = p.Event + ", with another key in each run"
	case p.Store != nil && p.Store.SQL && len(p.Writes) > 0:
		statement, _ := p.Request.Content()
		text = fmt.Sprintf("%s (%04x)", p.Label(), checksumOf(statement))
	default:
		text = p.Event
	}
	if p.PointKind == planner.InTransaction {
		text += ", in a transaction"
	}
	for _, op := range slices.Backward(pl.Baseline().Of(p.WorkerID).Operations) {
		if op.ID < p.ID && op.Access == history.Locks {
			return text + ", after a lock"
		} else if op.ID < p.ID && op.MayChange() {
			break
		}
	}
	return text
}

// Operations returns the baseline operation for each line of Outline, in the same order.
func (pl *Plan) Operations() (all []*history.Operation) {
	for _, p := range pl.outlined() {
		all = append(all, p.Operation)
	}
	return all
}

// ChangedSince returns the operation IDs of the points that differ from an earlier Outline. hide masks secrets in each
// current line before the comparison.
//
// Thread scheduling can reorder points, so a difference counts only if every baseline run shows one. If hasSameFiles is
// true, the source is known to be unchanged, and a mere reordering never counts.
func (pl *Plan) ChangedSince(earlier []string, hide func(string) string, hasSameFiles bool) (ids []int) {
	changesIn := func(run *Plan) (lines []string, at []int) {
		for _, line := range run.Outline() {
			lines = append(lines, hide(line))
		}
		if hasSameFiles && isPermutation(lines, earlier) {
			return lines, nil
		}
		return lines, changedLines(earlier, lines)
	}
	lines, changed := changesIn(pl)
	for _, h := range []history.History{pl.Calibration.Later, pl.Calibration.Renumbered} {
		if len(changed) == 0 || len(h.Workers) == 0 {
			continue
		}
		e := pl.Calibration
		e.Baseline, e.Later = h, pl.Baseline()
		others, at := changesIn(New(pl.Job, pl.Loaded, e))
		onlyOrderDiffers := isPermutation(lines, earlier)
		changed = slices.DeleteFunc(changed, func(i int) bool {
			isSameLine := func(other int) bool { return others[other] == lines[i] }
			return len(at) == 0 || onlyOrderDiffers && !slices.ContainsFunc(at, isSameLine)
		})
	}
	for _, i := range changed {
		ids = append(ids, pl.outlined()[i].ID)
	}
	return ids
}

func isPermutation(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// changedLines returns the indexes of the lines that are new or have a new predecessor. The point after an added or
// removed point counts as changed, because a fault there now interrupts different work. If a, b, c becomes a, x, b, c,
// then x and b have changed.
func changedLines(earlier, lines []string) (changed []int) {
	known, previous := map[[2]string]int{}, ""
	for _, line := range earlier {
		known[[2]string{previous, line}]++
		previous = line
	}
	previous = ""
	for i, line := range lines {
		pair := [2]string{previous, line}
		isLastNow := i == len(lines)-1 && len(earlier) > 0 && earlier[len(earlier)-1] != line
		known[pair]--
		if known[pair] < 0 || isLastNow {
			changed = append(changed, i)
		}
		previous = line
	}
	return changed
}

// hits reports whether the fault targets one of the baseline operations with the given IDs, a request that causes one,
// or the whole job. It is false for faults that require --all, and for variants that only add a second job to another
// fault.
func (p Planned) hits(ids []int) bool {
	switch {
	case len(ids) == 0 || p.Follows != "" || p.Round == planner.Extra:
		return false
	case p.IsAtWholeJob():
		return true
	case p.PointKind == planner.AtRequest:
		return slices.ContainsFunc(p.of.outlined(), func(other Point) bool {
			return other.ClientRequest == p.ClientRequest && slices.Contains(ids, other.ID)
		})
	}
	return slices.Contains(ids, p.ID)
}

// ChangedFirst moves the faults that target changed code to the front of all, sets their round to AtChange, and returns
// their number. Calls and writes that are new or different (Plan.Changed) come first, round-robin. Those with a
// modified file on their call stack (Plan.Touched) follow.
func ChangedFirst(all []Planned) (moved int) {
	turns, counts := map[string]int{}, map[int]int{}
	for i, p := range all {
		switch key := p.Key(); {
		case p.hits(p.of.Changed):
			counts[p.ID]++
			turns[key] = counts[p.ID]
		case p.hits(p.of.Touched):
			turns[key] = len(all)
		default:
			turns[key] = len(all) + 1
			continue
		}
		all[i].Round, moved = planner.AtChange, moved+1
	}
	slices.SortStableFunc(all, func(a, b Planned) int { return turns[a.Key()] - turns[b.Key()] })
	for i := 0; i < len(all) && moved > 0; i++ {
		all[i].Rank = i // so a finding at a change is reported without waiting for lower-ranked faults
	}
	return moved
}
