package story

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// Focus says what a story has told. With it, another run of the same scenario is told in the same way.
type Focus struct {
	// Operations names each with its worker and its occurrences: "worker.1 update orders #2", "job.1 POST #1-4".
	Operations []string
	// Values are columns, as in orders.status, and tables or keys.
	Values []string
}

// occurrence is an operation as another run can find it.
type occurrence struct {
	name string
	nth  int
}

// occurrencesIn returns the occurrence of each operation, by its ID. A path may have a random id, so it is left out.
func occurrencesIn(h history.History) map[int]occurrence {
	all, counts := map[int]occurrence{}, map[string]int{}
	for _, op := range h.Operations {
		name := op.Verb
		if op.Kind == history.Query {
			name = op.Label()
		} else if op.Kind == history.ServiceCall && len(op.Names) > 0 {
			name = op.Names[0]
		}
		if name = op.WorkerID.String() + " " + name; op.Reply.Idle {
			name += " (idle)"
		}
		counts[name]++
		all[op.ID] = occurrence{name, counts[name]}
	}
	return all
}

// FocusOf returns the focus of the lines that Text keeps. The effects are those from Telling.
func FocusOf(h history.History, all []Line, effects []history.Effect) (f Focus) {
	lines, _ := condensed(all)
	var names []string
	occurrences, numbers := occurrencesIn(h), map[string][]int{}
	for _, op := range h.Operations {
		if o := occurrences[op.ID]; slices.ContainsFunc(lines, func(l Line) bool { return l.tells(op) }) {
			if numbers[o.name] = append(numbers[o.name], o.nth); len(numbers[o.name]) == 1 {
				names = append(names, o.name)
			}
		}
	}
	for _, name := range names {
		for _, first := range numbers[name] {
			last := first
			for slices.Contains(numbers[name], last+1) {
				last++
			}
			if !slices.Contains(numbers[name], first-1) {
				span := fmt.Sprintf("%s #%d-%d", name, first, last)
				f.Operations = append(f.Operations, strings.TrimSuffix(span, fmt.Sprint("-", first)))
			}
		}
	}
	for _, e := range effects {
		columns, _ := e.After.(map[string]any)
		for column := range columns {
			f.Values = append(f.Values, valueName(e, column))
		}
		if len(columns) == 0 {
			f.Values = append(f.Values, e.Object)
		}
	}
	f.Values = slices.Compact(slices.Sorted(slices.Values(f.Values)))
	return f
}

func valueName(e history.Effect, column string) string {
	return strings.TrimSuffix(e.Object+"."+column, ".")
}

func (l Line) tells(op *history.Operation) bool {
	events := slices.Concat(l.Events, l.implied)
	return slices.Contains(events, op.Request.Sequence) || slices.Contains(events, op.Reply.Sequence)
}

// Tell tells a run with the focus. If the run lacks one of its operations, the program has changed, and all of the run
// is told.
func (f Focus) Tell(h history.History) []Line {
	occurrences, isTold := occurrencesIn(h), map[int]bool{}
	for _, each := range f.Operations {
		var first, last int
		name, numbers, _ := strings.Cut(each, " #")
		_, _ = fmt.Sscanf(numbers, "%d-%d", &first, &last) // the second is optional
		count := len(isTold)
		for id, o := range occurrences {
			if o.name == name && o.nth >= first && o.nth <= max(first, last) {
				isTold[id] = true
			}
		}
		if len(isTold) == count {
			return Tell(h)
		}
	}
	if len(isTold) == 0 {
		return Tell(h)
	}
	h = h.Edit(func(op *history.Operation) { op.Shown = isTold[op.ID] && op.Kind == history.Query })
	isInFocus := func(e history.Effect, column string) bool { return slices.Contains(f.Values, valueName(e, column)) }
	h.Effects = Telling(h, isInFocus)
	lines := Tell(h.Edit(func(op *history.Operation) {
		if !isTold[op.ID] {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	}))
	for i := range lines {
		lines[i].Needed, lines[i].Main = true, true
	}
	start := slices.IndexFunc(lines, func(l Line) bool { return !l.TimePasses && l.Step != "sql" })
	return lines[max(0, start):]
}
