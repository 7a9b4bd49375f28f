package story

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file finds the sides of a race, and the reads and writes with which they got in each other's way.

// hold is the time during which a step kept an operation waiting while others ran.
type hold struct {
	history.Event
	release history.Step
}

func holdsOf(h history.History) (holds []hold) {
	for _, e := range h.Events() {
		isRelease := func(s history.Step) bool { return s.Kind == "release" && s.Event == e.Sequence }
		if at := slices.IndexFunc(h.Steps, isRelease); at >= 0 {
			holds = append(holds, hold{e, h.Steps[at]})
		}
	}
	return holds
}

// mayServe reports whether an operation comes from the worker to which a request went, before the response. A request
// without one lasts as long as its client waits, and is lost if that worker is restarted.
func mayServe(op, request *history.Operation, h history.History) bool {
	hasEnded := request.Reply.Sequence <= op.Request.Sequence
	if !request.Replied() {
		hasEnded = op.Request.Time >= request.Request.Time+history.ClientTimeout
	}
	if hasEnded || op.Request.Sequence <= request.Request.Sequence {
		return false
	}
	return slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
		isReceiver := w.Worker == request.To || w.Program == request.To
		mayHaveGotIt := request.Replied() || w.After < request.Request.Sequence
		return w.WorkerID == op.WorkerID && isReceiver && mayHaveGotIt
	})
}

// requestsServedBy returns the request or webhook whose handler has sent each operation, by the operation's ID. The
// protocols don't say that. So an operation has none unless only one request can run, or its session has served one that
// is still open.
func requestsServedBy(h history.History) map[int]*history.Operation {
	requests := items.Filter(h.Operations, (*history.Operation).IsInput)
	holds := holdsOf(h)
	served := map[int]*history.Operation{}
	bySession := map[session]*history.Operation{}
	for _, op := range h.Operations {
		sequence := op.Request.Sequence
		own := session{op.WorkerID, op.Session}
		open := items.Filter(requests, func(r *history.Operation) bool {
			isHeld := slices.ContainsFunc(holds, func(each hold) bool {
				return served[each.ID] == r && each.Sequence < sequence && sequence <= each.release.After
			})
			return mayServe(op, r, h) && !isHeld
		})
		switch {
		case len(open) == 1:
			served[op.ID] = open[0]
		case op.Kind == history.Query && slices.Contains(open, bySession[own]):
			served[op.ID] = bySession[own]
		}
		if op.Kind == history.Query && served[op.ID] != nil {
			bySession[own] = served[op.ID]
		}
	}
	return served
}

// sidesOf returns a letter for each request that overlaps with a held one, and for the operations that serve it, by
// their IDs.
func sidesOf(h history.History, served map[int]*history.Operation) map[int]string {
	requests := items.Filter(h.Operations, (*history.Operation).IsInput)
	sides := map[int]string{}
	for _, each := range holdsOf(h) {
		held := served[each.ID]
		rivals := items.Filter(requests, func(r *history.Operation) bool {
			comesDuringHold := each.Sequence < r.Request.Sequence && r.Request.Sequence <= each.release.After
			isSide := r == held || comesDuringHold
			return held != nil && isSide
		})
		for _, r := range rivals {
			if len(rivals) > 1 && sides[r.ID] == "" && len(sides) < 'Z'-'A' {
				sides[r.ID] = string(rune('A' + len(sides)))
			}
		}
	}
	for id, request := range served {
		if side := sides[request.ID]; side != "" {
			sides[id] = side
		}
	}
	return sides
}

// party names the side of a race to which a line belongs.
func (l Line) party() string { return l.Worker + " " + l.Side }

// racingLines returns the indexes of the queries and commits of the sides of a race. If those are not requests, they are
// whatever the workers do around the hold.
func (d *difference) racingLines(holds []hold) (racing []int) {
	hasSides := slices.ContainsFunc(d.lines, func(l Line) bool { return l.Side != "" })
	for i, l := range d.lines {
		isNear := slices.ContainsFunc(holds, func(each hold) bool {
			return l.time >= each.Time-time.Second && l.time <= each.release.Time+time.Second
		})
		isOfRace := isNear
		if hasSides {
			isOfRace = l.Side != ""
		}
		if isOfRace && l.isAction() && l.op.Kind == history.Query {
			racing = append(racing, i)
		}
	}
	return racing
}

// rankRace ranks the locks of a race, the reads of what another side writes, and those writes.
func (d *difference) rankRace() {
	holds := holdsOf(d.Run)
	racing := d.racingLines(holds)
	commits := items.Filter(racing, func(i int) bool { return len(d.lines[i].changes) > 0 })
	// The baseline runs the sides one after the other. A read whose result differs from there has missed a write.
	differs := map[string]bool{}
	seen := map[string]bool{}
	for _, l := range d.missing {
		differs[l.shape] = true
	}
	var reads []int
	best := map[string]rank{}
	for _, i := range racing {
		l := &d.lines[i]
		own := fmt.Sprintln(l.party(), l.What)
		if seen[own] {
			continue
		}
		seen[own] = true
		isRival := func(other int) bool { return d.lines[other].party() != l.party() && d.lines[other].usesDataOf(l.op) }
		isLock := takesLock(l.op) || l.op.LocksFor > 0
		if isLock && !d.periodic[l.shape] && slices.ContainsFunc(racing, isRival) {
			d.raise(i, novel)
		}
		if slices.ContainsFunc(holds, func(each hold) bool { return each.blocks(l.op) }) {
			l.What = "after waiting, " + l.What
		}
		if l.isQuery {
			d.rankSharedRead(i, commits, differs[l.shape])
			reads = append(reads, i)
			best[l.shape] = max(best[l.shape], l.rank)
		}
	}
	d.rankContestedKeys(reads, racing)
	for _, i := range reads { // a side whose rival commits nothing has still made the same read
		d.raise(i, min(best[d.lines[i].shape], novel))
	}
}

// rankContestedKeys ranks the reads and writes of a key that two sides have both read before either has written it. That is
// a lost update, even if no check reads the key.
func (d *difference) rankContestedKeys(reads, racing []int) {
	writes := map[int]int{} // by a read of a key, the next write of that key by the same side
	for _, read := range reads {
		l := d.lines[read]
		at := slices.IndexFunc(racing, func(i int) bool {
			return i > read && d.lines[i].party() == l.party() && d.lines[i].writesKey(l.op.Item)
		})
		if at >= 0 && !d.periodic[l.shape] {
			writes[read] = racing[at]
		}
	}
	for read, write := range writes {
		for otherRead, otherWrite := range writes {
			own := d.lines[read]
			other := d.lines[otherRead]
			overlaps := read < otherWrite && otherRead < write
			if overlaps && own.party() != other.party() && own.op.Item == other.op.Item {
				d.raise(read, cause)
				d.raise(write, cause)
			}
		}
	}
}

// writesKey reports whether the line writes a key. The second write of a lost update may not change its value.
func (l Line) writesKey(key string) bool {
	if key != "" && l.op.Item == key {
		return !l.isQuery && l.op.HasChanged()
	}
	return slices.ContainsFunc(l.changes, func(c change) bool { return c.Kind == history.KeyEffect && c.Object == key })
}

// usesDataOf reports whether the line reads, locks or changes the table or the key of a query.
func (l Line) usesDataOf(op *history.Operation) bool {
	isOfTable := func(c change) bool { return c.Object == op.Object }
	hasSameSubject := l.op.Object == op.Object && l.op.Item == op.Item
	return hasSameSubject || slices.ContainsFunc(l.changes, isOfTable)
}

// putCommitsBeforeWaiters moves a commit before the lock that it has freed. The server answers both at once, so chance decides
// which reply is recorded first, and the waiter may even get further replies meanwhile.
func putCommitsBeforeWaiters(lines []Line, holds []hold) {
	for i, commit := range lines {
		if !commit.isCommit() || !commit.op.Has(history.CommitName) {
			continue
		}
		sent := commit.op.Request.Sequence
		to := i
		if at := slices.IndexFunc(holds, func(each hold) bool { return each.Sequence == sent }); at >= 0 {
			sent = holds[at].release.After
		}
		for j := i - 1; j >= 0 && lines[j].after >= sent; j-- {
			if waiter := lines[j]; waiter.isQuery && takesLock(waiter.op) && waiter.op.Request.Sequence <= sent {
				to = j
			}
		}
		copy(lines[to+1:i+1], lines[to:i])
		lines[to] = commit
	}
}

// blocks reports whether another query has waited for the end of the hold.
func (h hold) blocks(op *history.Operation) bool {
	spansRelease := op.Request.Sequence <= h.release.After && h.release.After < op.Reply.Sequence
	return op.ID != h.ID && !op.TakesJob() && spansRelease
}

// rankSharedRead ranks a read, and the commits of other sides that change what it reads.
func (d *difference) rankSharedRead(index int, commits []int, differs bool) {
	read := &d.lines[index]
	tables := d.tablesOf(read)
	conflicts := items.Filter(commits, func(i int) bool {
		isRead := func(c change) bool { return slices.Contains(tables, c.Object) && c.mayAffect(read.op) }
		return d.lines[i].party() != read.party() && slices.ContainsFunc(d.lines[i].changes, isRead)
	})
	if len(conflicts) == 0 {
		return
	}
	isChecked := func(i int) bool { return d.lines[i].isChecked }
	its := related
	switch {
	case slices.ContainsFunc(commits, isChecked) && !slices.ContainsFunc(conflicts, isChecked):
		if !differs { // a session or a setting, unless it guards the checked commit
			its = repeated
		}
	case differs && !d.periodic[read.shape]:
		its = checked
	case read.isChecked || read.op.Reply.Idle:
		its = novel
	}
	d.raise(index, its)
	d.raise(conflicts[max(0, slices.IndexFunc(conflicts, isChecked))], its)
	// Under snapshot isolation, the first read of a transaction decides what the later ones see.
	if first := d.firstReadOfTransaction(index); differs && first < conflicts[0] && conflicts[0] < index {
		const note = ", as the first read of its transaction"
		d.raise(first, its)
		d.lines[first].What = strings.TrimSuffix(d.lines[first].What, note) + note
	}
}

// mayAffect reports whether the change may alter the result of a read of its table. A new row alters an empty result, and
// a sum or a count, but not the row that an ORM fetches by its ID.
func (c change) mayAffect(read *history.Operation) bool {
	if c.Kind == history.RowEffect && c.Before == nil {
		return read.Reply.Table == nil || len(read.Reply.Table.Columns) <= narrowResult || c.isChecked
	}
	return c.After == nil || len(c.columns) > 0
}

// firstReadOfTransaction returns the index of the first read in the transaction of the read at an index.
func (d *difference) firstReadOfTransaction(index int) int {
	read := d.lines[index].op
	began := 0
	isOfSession := func(op *history.Operation) bool {
		return op.WorkerID == read.WorkerID && op.To == read.To && op.Session == read.Session
	}
	for _, op := range d.Run.Operations {
		if op.ID < read.ID && isOfSession(op) && !op.Reply.InTransaction {
			began = op.ID
		}
	}
	return slices.IndexFunc(d.lines, func(l Line) bool { return l.isQuery && l.op.ID > began && isOfSession(l.op) })
}
