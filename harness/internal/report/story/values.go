package story

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

const (
	maxValues     = 3  // in one line of a picture
	maxValueBytes = 24 // of each
)

// addValues adds the changed values to the timeline's lines, as in "saves orders.status: due → paid". It uses only the
// effects whose Operation field is set.
func addValues(lines []Line, h history.History) {
	sequences := map[int]int{} // of the reply, by operation
	for _, op := range h.Operations {
		sequences[op.ID] = op.Reply.Sequence
	}
	for i, line := range lines {
		effects := items.Filter(h.Effects, func(e history.Effect) bool {
			isOfLine := e.Operation != 0 && slices.Contains(line.Events, sequences[e.Operation])
			return e.Kind != history.CallEffect && isOfLine
		})
		if len(effects) == 0 || line.Done == "" {
			continue
		}
		values := slices.Concat(valuesOf(effects), tablesLacking(effects, line, h))
		lines[i].values, lines[i].updatesNumber = values, slices.ContainsFunc(effects, UpdatesNumber)
		if len(values) > maxValues {
			values = append(values[:maxValues:maxValues], "…")
		}
		if line.Database {
			lines[i].What = "saves " + strings.Join(values, ", ")
		} else {
			lines[i].What += ", " + strings.Join(values, ", ")
		}
	}
}

// withAllValues wraps each commit line whose changed values don't fit its width. It adds at most spare lines in total.
func withAllValues(all []Line, widths columns, spare int) (lines []Line) {
	for _, each := range all {
		if !each.isCommit() || len(each.values) == 0 {
			lines = append(lines, each)
			continue
		}
		each.What = "saves " + each.values[0]
		for _, value := range each.values[1:] {
			if longer := each.What + ", " + value; spare <= 0 || width(longer) <= widths.roomFor(each) {
				each.What = longer
				continue
			}
			lines, spare = append(lines, each), spare-1
			each = Line{WorkerID: each.WorkerID, name: each.name, What: "  and " + value}
		}
		lines = append(lines, each)
	}
	return lines
}

// tablesLacking returns the tables that the line must mention, because the diagnosis refers to them, but that none of
// its effects names.
func tablesLacking(effects []history.Effect, line Line, h history.History) (tables []string) {
	for _, op := range h.Operations {
		if !op.Shown || len(op.Writes) == 0 || !line.covers(op) {
			continue
		}
		isNamed := slices.ContainsFunc(effects, func(e history.Effect) bool { return e.Object == op.Writes[0] })
		if !isNamed && !slices.Contains(tables, op.Writes[0]) {
			tables = append(tables, op.Writes[0])
		}
	}
	return tables
}

// valuesOf describes effects. A value that changes several times is one chain: due → busy → paid.
func valuesOf(effects []history.Effect) (texts []string) {
	places := map[string]int{} // in texts, by the row and the column
	change := func(row, name string, from, to any) {
		if at, known := places[row+name]; known {
			texts[at] = strings.TrimSuffix(texts[at], " → "+valueText(to)) + " → " + valueText(to)
			return
		}
		places[row+name] = len(texts)
		texts = append(texts, fmt.Sprintf("%s: %s → %s", name, valueText(from), valueText(to)))
	}
	for i, e := range effects {
		count := len(texts)
		before, _ := e.Before.(map[string]any)
		after, hasFields := e.After.(map[string]any)
		names := slices.Sorted(maps.Keys(after))
		switch {
		case e.After == nil:
			texts = append(texts, "one row less in "+e.Object)
		case !hasFields:
			change(e.ID, e.Object, e.Before, e.After)
		case e.Before == nil:
			text := "a new row in " + e.Object
			for i, name := range names {
				names[i] = name + " " + valueText(after[name])
			}
			if len(names) > 0 {
				text += " (" + strings.Join(names, ", ") + ")"
			}
			texts = append(texts, text)
		default:
			for _, name := range names {
				field := e.Object + "." + name
				if e.Kind == history.KeyEffect {
					field = e.Object + "[" + name + "]"
				}
				change(e.ID, field, before[name], after[name])
			}
		}
		if len(texts) > count && count > 0 && e.Operation != effects[i-1].Operation { // it is another commit
			texts[count] = "then " + texts[count]
		}
	}
	return texts
}

func valueText(value any) string {
	if value == nil {
		return "empty"
	}
	return history.Truncate(strings.Join(strings.Fields(fmt.Sprint(value)), " "), maxValueBytes)
}

// RelevantEffects returns the effects whose values a report should show, each linked to its commit and reduced to the
// columns for which matters returns true. For an inserted or deleted row, or a whole key, matters is called with an
// empty column.
func RelevantEffects(
	h history.History,
	matters func(e history.Effect, column string) bool,
) (relevant []history.Effect) {
	commits := h.Commits()
	for _, e := range h.Effects {
		commit := commits.Of(e.Place, e.Transaction)
		if commit.Operation == nil || e.Kind != history.RowEffect && e.Kind != history.KeyEffect {
			continue
		}
		e.Operation = commit.ID
		before, _ := e.Before.(map[string]any)
		after, hasFields := e.After.(map[string]any)
		if _, isList := e.After.([]any); e.Kind == history.KeyEffect && !hasFields {
			if matters(e, "") && !isList && e.After != nil {
				relevant = append(relevant, e)
			}
			continue
		}
		overwrites := func(column string) bool {
			return !changesWhatMatters(e, matters) && overwritesOther(e, column, relevant, commits)
		}
		isWorthShowing := func(column string) bool {
			return fmt.Sprint(after[column]) != fmt.Sprint(before[column]) || overwrites(column)
		}
		old, now := map[string]any{}, map[string]any{}
		for name, value := range after {
			_, isDocument := value.(map[string]any)
			if matters(e, name) && !isDocument && isWorthShowing(name) {
				old[name], now[name] = before[name], value
			}
		}
		isUpdate := e.Before != nil && e.After != nil
		if len(now) == 0 && (!matters(e, "") || isUpdate) {
			continue
		}
		if e.Before != nil || e.Kind == history.KeyEffect {
			e.Before = old
		}
		if e.After != nil {
			e.After = now
		}
		relevant = append(relevant, e)
	}
	return relevant
}

// UpdatesNumber reports whether an effect from RelevantEffects updates a numeric column, such as a balance or a stock
// level. Such lines take priority when a timeline is shortened.
func UpdatesNumber(e history.Effect) bool {
	before, _ := e.Before.(map[string]any)
	for _, value := range before {
		if _, err := strconv.ParseFloat(fmt.Sprint(value), 64); err == nil && e.After != nil {
			return true
		}
	}
	return false
}

// changesWhatMatters reports whether an effect gives a new value to a column that matters.
func changesWhatMatters(e history.Effect, matters func(e history.Effect, column string) bool) bool {
	before, _ := e.Before.(map[string]any)
	after, _ := e.After.(map[string]any)
	for name := range after {
		if matters(e, name) && fmt.Sprint(after[name]) != fmt.Sprint(before[name]) {
			return true
		}
	}
	return false
}

// overwritesOther reports whether e writes a column that another session changed in an earlier effect. In a lost
// update, such a write matters even if it stores the value that is already there.
func overwritesOther(e history.Effect, column string, earlier []history.Effect, commits history.Commits) bool {
	commit := commits.Of(e.Place, e.Transaction)
	isOthersChange := func(other history.Effect) bool {
		values, _ := other.After.(map[string]any)
		isSameRow := other.Object == e.Object && other.ID == e.ID
		updatesColumn := isSameRow && other.Before != nil && values[column] != nil
		return updatesColumn && commits.Of(other.Place, other.Transaction).Session != commit.Session
	}
	writesColumn := func(op *history.Operation) bool {
		return op.Shown && slices.Contains(op.Writes, e.Object) && op.Mentions(column)
	}
	return slices.ContainsFunc(earlier, isOthersChange) && slices.ContainsFunc(commit.Statements, writesColumn)
}

func (l Line) covers(op *history.Operation) bool {
	events := slices.Concat(l.Events, l.implied)
	return slices.Contains(events, op.Request.Sequence) || slices.Contains(events, op.Reply.Sequence)
}
