package oracle

import (
	"fmt"
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/oracle/compare"
)

// This file lets two batches take turns. Suppose that each job creates two invoices, and a lock protects the counter
// for their numbers. One job then gets 1 and 3, and the other 2 and 4, which no serial order of the whole jobs gives.

// column identifies a column of a group, such as main.invoices.
type column struct{ group, name string }

// judgeInTurns judges a race without the columns that hold serial numbers. It passes only if the run has given out the
// same numbers as the serial orders, each of them once, and each number connects the same rows.
func (b *Model) judgeInTurns(run JudgedRun) Judgement {
	if run.RunKind != Race {
		return Judgement{}
	}
	reverse := b.finalStateOf(CalibrationRun{Jobs: []int{2, 1}, Lasts: run.Lasted}).History
	usual, reversed, got := insertedValues(b.Two), insertedValues(reverse), insertedValues(run.History)
	serial := map[column]bool{}
	for at, values := range usual {
		numbers := slices.Compact(slices.Sorted(slices.Values(values)))
		// A serial number depends on the order of the inserts, and not on the job. One row per job can't take turns.
		isSerial := len(numbers) == len(values) && len(values) > 2 && slices.Equal(values, reversed[at])
		if isSerial && !b.IsGenerated(at.group, at.name) &&
			slices.Equal(numbers, slices.Sorted(slices.Values(got[at]))) {
			serial[at] = true
		}
	}
	if len(serial) == 0 || !slices.Equal(b.joinedRows(run.History, serial), b.joinedRows(b.Two, serial)) {
		return Judgement{}
	}
	without := func(h history.History) *compare.FinalState { return b.FinalStateOf(withoutColumns(h, serial)) }
	return b.compare(run, without(run.History), without(b.Two), noObstacle)
}

// joinedRows describes each set of rows that share a serial number, such as an invoice and its line, without that
// number. The result is sorted, so it is the same for two runs in which only the numbers are exchanged.
func (b *Model) joinedRows(h history.History, serial map[column]bool) (joined []string) {
	byNumber := map[string][]string{}
	for _, f := range b.FinalStateOf(h).Own() {
		content := maps.Clone(f.Final())
		maps.DeleteFunc(content, func(name, _ string) bool {
			return serial[column{f.Group, name}] || b.IsGenerated(f.Group, name) || b.Ignores(f, name)
		})
		for name, number := range f.Final() {
			if serial[column{f.Group, name}] {
				byNumber[number] = append(byNumber[number], fmt.Sprint(f.Group, ".", name, content))
			}
		}
	}
	for _, rows := range byNumber {
		if len(rows) > 1 {
			joined = append(joined, fmt.Sprint(slices.Sorted(slices.Values(rows))))
		}
	}
	return slices.Sorted(slices.Values(joined))
}

// insertedValues returns the values of each column in the rows that a run inserts, in the order of the inserts. It
// leaves out a column that is also updated, whose final values these are not.
func insertedValues(h history.History) map[column][]string {
	values := map[column][]string{}
	inCommitOrder := func(a, b history.Effect) int { return a.Transaction - b.Transaction }
	for _, e := range slices.SortedStableFunc(slices.Values(h.Effects), inCommitOrder) {
		if row, isRow := e.After.(map[string]any); isRow && e.Kind == history.RowEffect && e.Before == nil {
			for name, value := range row {
				values[column{GroupOf(e), name}] = append(values[column{GroupOf(e), name}], fmt.Sprint(value))
			}
		}
	}
	for _, f := range entity.AllIn(h) {
		for _, name := range f.Changed() {
			delete(values, column{f.Group, name})
		}
	}
	return values
}

func withoutColumns(h history.History, columns map[column]bool) history.History {
	h.Effects = slices.Clone(h.Effects)
	for i, e := range h.Effects {
		for _, state := range []*any{&h.Effects[i].Before, &h.Effects[i].After} {
			if row, isRow := (*state).(map[string]any); isRow {
				row = maps.Clone(row)
				maps.DeleteFunc(row, func(name string, _ any) bool { return columns[column{GroupOf(e), name}] })
				*state = row
			}
		}
	}
	return h
}
