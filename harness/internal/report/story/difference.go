package story

import (
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file compares the timeline of a failing run with that of the baseline, and ranks its lines.

// rank says how much a line explains. A story drops the lowest ranks first.
type rank int

const (
	unranked rank = iota // a heartbeat, or a read that both runs have: it is never shown
	common               // a write, a call or a request that both runs have
	repeated             // this run has it more often, as after a restart, or it is a checked change of both
	logged               // a log line that only this run has
	related              // it uses what a check reads, or what the other side of a race writes
	novel                // only this run has it
	checked              // a change of what a check reads that differs, or the one before it
	cause                // an uncaught exception, or a key that two sides read and then write
	fault                // the fault, and the operation that it hit
)

// difference is the comparison of a failing run with the baseline.
type difference struct {
	*detailer
	lines, baseline []Line
	// faultAt is the index of the fault's first line.
	faultAt int
	// usual has the lines of the baseline by their keys.
	usual map[string][]Line
	// periodic has the shapes that the baseline keeps repeating, such as heartbeats and polls.
	periodic map[string]bool
	// missing has the lines of the baseline without a counterpart in the run.
	missing []Line
	// isUnfinished is that of Explanation.
	isUnfinished bool
}

func compare(f Failure) *difference {
	d := &difference{detailer: newDetailer(f), usual: map[string][]Line{}}
	d.lines = withLogs(d.timeline(f.Run), f)
	d.baseline = d.lines
	if f.Baseline != nil {
		d.baseline = d.timeline(*f.Baseline)
	}
	d.baseline = items.Filter(d.baseline, Line.isAction)
	d.faultAt = faultIn(d.lines, f)
	d.allowUsualDuplicates()
	d.periodic = periodicShapes(d.baseline)
	for _, l := range d.baseline {
		d.usual[l.key] = append(d.usual[l.key], l)
	}
	d.subtract()
	d.blameEarliestQueries()
	// The preparation has been compared too, since a restart repeats a part of it.
	since := f.Run.Marked(f.Since).After
	d.isUnfinished = len(items.Filter(d.lines, Line.isCheckedEffect)) < len(items.Filter(d.baseline, Line.isCheckedEffect))
	d.lines = items.Filter(d.lines, func(l Line) bool { return l.after >= since })
	d.faultAt = faultIn(d.lines, f)
	return d
}

// allowUsualDuplicates treats a duplicate call like any other if the baseline has it too.
func (d *difference) allowUsualDuplicates() {
	isUsual := map[string]bool{}
	for _, l := range d.baseline {
		isUsual[l.key] = l.Again && d.Baseline != nil
	}
	for _, lines := range [][]Line{d.lines, d.baseline} {
		for i := range lines {
			if l := &lines[i]; isUsual[l.key] {
				once := strings.TrimSuffix(l.Done, " again")
				l.key = strings.Replace(l.key, l.Done, once, 1)
				l.shape = strings.Replace(l.shape, l.Done, once, 1)
				l.Done = once
				l.Again = false
			}
		}
	}
}

// subtract marks the new lines, and finds the missing ones.
func (d *difference) subtract() {
	count := map[string]int{}
	byWorker := map[[2]string]int{}
	continues := map[string]bool{}
	diverges := 0 // the number of the baseline's events that precede the fault's point
	for i, l := range d.lines {
		if !l.isAction() {
			continue
		}
		if usual := d.usual[l.key]; i < d.faultAt && count[l.key] < len(usual) && !d.periodic[l.shape] {
			diverges = usual[count[l.key]].after
		}
		count[l.key]++
		byWorker[[2]string{l.Worker, l.key}]++
		continues[l.shape] = i >= d.faultAt
		// A fault makes a run longer, so it has more heartbeats.
		isFurtherTick := d.periodic[l.shape] && len(d.usual[l.key]) > 1
		d.lines[i].isNew = count[l.key] > len(d.usual[l.key]) && !isFurtherTick
	}
	var left []Line // a line is first matched with one of its own worker, so that the right one is blamed
	for _, l := range d.baseline {
		if own := [2]string{l.Worker, l.key}; byWorker[own] > 0 {
			byWorker[own]--
			count[l.key]--
		} else {
			left = append(left, l)
		}
	}
	for _, l := range left {
		goesOn := d.periodic[l.shape] && continues[l.shape] && !l.isCheckedEffect()
		isChance := l.after < diverges && l.Done != "" && !l.isChecked
		if count[l.key]--; count[l.key] < 0 && !goesOn && !isChance {
			d.missing = append(d.missing, l)
		}
	}
}

// blameEarliestQueries moves the mark of a surplus query to the first ones after the fault. A retry makes it there, whereas
// the last ones belong to later steps, which the baseline has too.
func (d *difference) blameEarliestQueries() {
	surplus := map[string]int{}
	later := d.lines[d.faultAt:]
	for _, l := range later {
		if l.isNew && l.Side == "" {
			surplus[l.key]++
		}
	}
	for i, l := range later {
		if l.isQuery && l.Side == "" {
			later[i].isNew = surplus[l.key] > 0
			surplus[l.key]--
		}
	}
}

// faultIn returns the index of the first line of a fault after the preparation, or 0 if there is none.
func faultIn(lines []Line, f Failure) int {
	since := f.Run.Marked(f.Since).After
	return max(0, slices.IndexFunc(lines, func(l Line) bool { return l.Fault && l.after >= since }))
}

// periodicShapes returns the shapes that a program repeats by itself in several different minutes.
func periodicShapes(lines []Line) map[string]bool {
	const leastMinutes = 4
	periodic := map[string]bool{}
	minutes := map[string]int{}
	last := map[string]time.Duration{}
	for _, l := range lines {
		isInSameMinute := minutes[l.shape] > 0 && l.time < last[l.shape]+time.Minute
		if l.request != nil || l.op.IsInput() || isInSameMinute {
			continue
		}
		minutes[l.shape]++
		periodic[l.shape] = minutes[l.shape] >= leastMinutes
		last[l.shape] = l.time
	}
	return periodic
}

// raise gives a line at least this rank. It ignores the index -1.
func (d *difference) raise(index int, to rank) {
	if index >= 0 {
		d.lines[index].rank = max(d.lines[index].rank, to)
	}
}

// lastBefore returns the index of the last line before end that matches, or -1.
func (d *difference) lastBefore(end int, matches func(*Line) bool) int {
	for i := end - 1; i >= 0; i-- {
		if matches(&d.lines[i]) {
			return i
		}
	}
	return -1
}

func (d *difference) rankLines() {
	stuck := d.stuckTables()
	for i, l := range d.lines {
		d.raise(i, d.rankOf(l))
		isLaterQuery := l.isQuery && i > d.faultAt && !d.isOfKilledWorker(l)
		pollsForWork := d.periodic[l.shape] && d.isUnfinished
		mayLookForWork := l.isNew || pollsForWork
		switch {
		case l.Fault && l.op != nil:
			d.raise(d.lastBefore(i, func(other *Line) bool { return other.op == l.op }), fault)
		case l.isNew && l.Done != "":
			d.raise(d.lastBefore(i, l.follows), min(d.lines[i].rank, checked))
		case isLaterQuery && mayLookForWork:
			// This is how the programs look for the work that they never finish.
			if slices.ContainsFunc(d.tablesOf(&l), func(table string) bool { _, isStuck := stuck[table]; return isStuck }) {
				d.raise(i, related)
			}
		}
	}
	for table, isChecked := range stuck {
		isOfTable := func(c change) bool { return c.table() == table }
		changesIt := func(l *Line) bool { return slices.ContainsFunc(l.changes, isOfTable) }
		mayClaim := func(l *Line) bool {
			isHeartbeat := isChecked && d.periodic[l.shape]
			return changesIt(l) && !isHeartbeat
		}
		d.raise(d.lastBefore(d.faultAt, mayClaim), novel)
		if isChecked {
			d.raise(d.lastBefore(len(d.lines), func(l *Line) bool { return changesIt(l) && l.isChecked }), checked)
		}
	}
	// A check may fail for the fields of a call that otherwise looks as usual.
	d.raise(d.lastBefore(len(d.lines), func(l *Line) bool { return l.isCheckedEffect() && l.op.Call != nil }), related)
	d.rankRace()
	d.rankReleases()
	d.rankRequests()
}

// isOfKilledWorker reports whether a line is of the process that the fault kills. A story has the kill at the held
// operation, although other threads still run for a moment.
func (d *difference) isOfKilledWorker(l Line) bool {
	return d.lines[d.faultAt].Step == "kill" && d.lines[d.faultAt].WorkerID == l.WorkerID
}

// rankOf returns the rank that a line has by itself.
func (d *difference) rankOf(l Line) rank {
	switch {
	case l.Fault:
		return fault
	case l.Step != "":
		return novel
	case !l.isAction():
		return l.rank
	case l.isQuery:
		return d.rankOfQuery(l)
	}
	return d.rankOfEffect(l)
}

// isNovel reports whether the baseline has no such line at all.
func (d *difference) isNovel(l Line) bool { return l.isNew && len(d.usual[l.key]) == 0 }

// isSuspect reports whether an error in this line may be the cause. Without a baseline, any may that does not keep recurring.
func (d *difference) isSuspect(l Line) bool {
	if d.Baseline == nil {
		return !d.periodic[l.shape]
	}
	return d.isNovel(l)
}

// rankOfEffect is rankOf for a commit, a call, a request or an exit.
func (d *difference) rankOfEffect(l Line) rank {
	hasFailed := l.Refused != "" || l.op.Kind == history.Exit
	isExtraExchange := l.isNew && l.op.Kind != history.Query
	mayBeOfFault := l.isNew || d.Baseline == nil
	switch {
	case l.isChecked && mayBeOfFault:
		return checked
	case d.isNovel(l), isExtraExchange, hasFailed && d.isSuspect(l):
		return novel
	case d.periodic[l.shape], l.Worker == "":
		return unranked
	case l.isNew, l.isCheckedEffect():
		return repeated
	}
	return common
}

// rankOfQuery is rankOf for an operation without an effect.
func (d *difference) rankOfQuery(l Line) rank {
	usesChangedData := len(d.tablesOf(&l)) > 0
	missesRow := l.op.Reply.EmptyWrite && usesChangedData
	hasFailed := l.Refused != "" || l.op.Access == history.Begins || missesRow
	isOfWork := l.request != nil || d.periodic[l.shape] // and not of a start
	switch {
	case hasFailed && d.isSuspect(l):
		return novel
	case !l.isNew:
		return unranked
	case l.isChecked, hasFailed && usesChangedData:
		return related
	case d.isNovel(l) && usesChangedData && isOfWork:
		return repeated
	}
	return unranked
}

// follows reports whether an earlier line has changed a row that l changes, or has made the same call.
func (l Line) follows(earlier *Line) bool {
	if earlier.Done == "" {
		return false
	}
	call := l.op.Call
	first := earlier.op.Call
	if call != nil && first != nil {
		hasSameSubject := call.Ref == first.Ref && call.Recipient == first.Recipient
		isSameRequest := !l.Again || hasSameSubject
		return l.To == earlier.To && call.Name == first.Name && isSameRequest
	}
	return slices.ContainsFunc(l.changes, func(own change) bool {
		return own.isChecked == l.isChecked && slices.ContainsFunc(earlier.changes, func(other change) bool {
			areInserts := own.Before == nil && other.Before == nil
			mayBeSameRow := other.ID == own.ID || areInserts
			return other.Object == own.Object && mayBeSameRow && other.isChecked == own.isChecked
		})
	})
}

// stuckTables returns the tables in which a change is missing: the checked ones, and those of the first missing commit.
// The value is true for the former.
func (d *difference) stuckTables() map[string]bool {
	tables := map[string]bool{}
	for i, l := range items.Filter(d.missing, func(l Line) bool { return len(l.changes) > 0 }) {
		for _, c := range l.changes {
			isWhereWorkStops := i == 0 && d.isUnfinished
			if c.isChecked || isWhereWorkStops {
				tables[c.table()] = tables[c.table()] || c.isChecked
			}
		}
	}
	return tables
}

// rankReleases gives the removal of a key the rank of its creation. Otherwise a lock would seem to be held for good.
func (d *difference) rankReleases() {
	created := map[string]rank{}
	for i, l := range d.lines {
		for _, c := range items.Filter(l.changes, func(c change) bool { return c.Kind == history.KeyEffect }) {
			if c.After == nil {
				d.raise(i, min(created[c.Object], checked))
			} else if c.Before == nil {
				created[c.Object] = l.rank
			}
		}
	}
}

// rankRequests gives a request and its response the rank of what its handler does, up to that of a novel line.
func (d *difference) rankRequests() {
	ranks := map[*history.Operation]rank{}
	for _, l := range d.lines {
		if l.request != nil && l.rank >= related {
			ranks[l.request] = max(ranks[l.request], min(l.rank, novel))
		}
	}
	for i, l := range d.lines {
		d.raise(i, ranks[l.op])
	}
}
