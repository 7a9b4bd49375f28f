package plan

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file writes the points of a job as text, and finds those that have changed since an earlier text.

// Outline returns a line for each point of the job, which stays the same from one try to the next: "web: update orders (3fa2)".
func (pl *Plan) Outline() (lines []string) {
	for _, p := range pl.outlined() {
		lines = append(lines, p.Worker+": "+pl.describe(p))
	}
	return lines
}

// outlined returns the job's points program by program, as the order between programs may vary.
func (pl *Plan) outlined() []Point {
	points := slices.DeleteFunc(slices.Concat(pl.Points, pl.reads, pl.senderPoints()), func(p Point) bool { return p.Routine })
	slices.SortStableFunc(points, func(a, b Point) int { return cmp.Or(cmp.Compare(a.Worker, b.Worker), a.ID-b.ID) })
	return points
}

// sqlValue matches a text or a number in the text of a query.
var sqlValue = regexp.MustCompile(`'[^']*('|$)|\w*\d[\w.]*`)

// checksumOf is the same for queries that differ only in their values.
func checksumOf(query string) uint32 {
	query, _, _ = strings.Cut(query, "\n$1 = ") // the parameters follow
	bare := sqlValue.ReplaceAllString(query, "")
	if strings.HasSuffix(query, "…") { // where a long text is cut depends on its values
		bare = history.Truncate(bare, history.MaxShownBytes/8)
	}
	return crc32.ChecksumIEEE([]byte(strings.Join(strings.Fields(bare), ""))) >> 16
}

func (pl *Plan) describe(p Point) (text string) {
	switch {
	case p.Call != nil && p.Call.Key == "":
		text = p.Event
	case p.Call != nil && slices.ContainsFunc(pl.Experiments.Later.Calls(p.Event), func(op *history.Operation) bool { return op.Call.Key == p.Call.Key }):
		text = p.Event + ", with the same key in each run"
	case p.Call != nil:
		text = p.Event + ", with another key in each run"
	case p.store != nil && p.store.SQL && len(p.Writes) > 0:
		statement, _ := p.Request.Content()
		text = fmt.Sprintf("%s (%04x)", p.Label(), checksumOf(statement))
	default:
		text = p.Event
	}
	if p.Place == inTransaction {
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

// ChangedSince returns the IDs of the points that an earlier outline does not have after the same point. So the point after a
// new or a removed one has changed too: a fault there now interrupts something else. Hide is applied to each new line.
func (pl *Plan) ChangedSince(earlier []string, hide func(string) string) (ids []int) {
	known, previous := map[[2]string]int{}, ""
	for _, line := range earlier {
		known[[2]string{previous, line}]++
		previous = line
	}
	points, previous := pl.outlined(), ""
	for i, line := range pl.Outline() {
		pair := [2]string{previous, hide(line)}
		isLastNow := i == len(points)-1 && len(earlier) > 0 && earlier[len(earlier)-1] != pair[1]
		if known[pair]--; known[pair] < 0 || isLastNow {
			ids = append(ids, points[i].ID)
		}
		previous = pair[1]
	}
	return ids
}

// ChangedFirst moves the faults at some points to the front, with those that hit their requests. Each point has one fault before
// any has a second. It returns how many it has moved.
func ChangedFirst(all []Planned, ids []int) int {
	turns, counts := map[string]int{}, map[int]int{}
	for _, p := range all {
		if slices.Contains(ids, p.ID) || p.Place == atRequest && slices.ContainsFunc(all, func(other Planned) bool {
			return other.JobRequest == p.JobRequest && slices.Contains(ids, other.ID)
		}) {
			counts[p.ID]++
			turns[p.Key()] = counts[p.ID]
		}
	}
	slices.SortStableFunc(all, func(a, b Planned) int { return cmp.Or(turns[a.Key()], len(all)+1) - cmp.Or(turns[b.Key()], len(all)+1) })
	for i := 0; i < len(all) && len(turns) > 0; i++ {
		all[i].Rank = i // so that a finding there need not wait for a simpler story
	}
	return len(turns)
}
