package story

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// This file describes what a commit has changed, with the old and the new values.

// change is an effect on a row or a key, with the columns that a story shows.
type change struct {
	history.Effect
	// isChecked is true if a failed check reads one of the columns, or counts the row.
	isChecked bool
	columns   []column
	// hasSiblings is true if the run changes other rows of the table too, so that a reader needs the row's ID.
	hasSiblings bool
	// changesValue is true if a column other than a time has changed, even if a story does not show that.
	changesValue bool
}

// column is a changed column of a row, a field of a hash, or without a name the value of a key.
type column struct {
	name      string
	old, new  any
	isChecked bool
}

const (
	maxColumns    = 3  // of one change
	maxValueBytes = 24 // of one value
)

func isOfStore(e history.Effect) bool {
	return e.Kind == history.RowEffect || e.Kind == history.KeyEffect
}

func (c change) isUpdate() bool {
	if c.Kind == history.KeyEffect {
		return true
	}
	return c.Before != nil && c.After != nil
}

func (c change) isInsert() bool { return c.Kind == history.RowEffect && c.Before == nil }

// table returns the name of the table, or the key without its IDs.
func (c change) table() string {
	if c.Kind == history.KeyEffect {
		return history.KeyPattern(c.Object)
	}
	return c.Object
}

// changeOf chooses the columns of an effect. The checked ones come first, and plain values before generated ones. An
// update also shows its other columns, since a claim or a lock often explains why a checked one stays as it is.
func changeOf(e history.Effect, reads func(history.Effect, string) bool) change {
	c := change{Effect: e}
	before := fieldsOf(e.Before)
	after := fieldsOf(e.After)
	readsWholeKey := e.Kind == history.KeyEffect && reads(e, "")
	for _, name := range items.Keys(before, after) {
		own := column{name, before[name], after[name], readsWholeKey || reads(e, name)}
		if fmt.Sprint(own.old) == fmt.Sprint(own.new) {
			continue
		}
		onlyMovesTime := isTime(own.old) && isTime(own.new)
		looksSame := valueText(own.old) == valueText(own.new)
		c.changesValue = c.changesValue || !onlyMovesTime
		isVisibleUpdate := c.isUpdate() && !onlyMovesTime && !looksSame
		if own.isChecked || isVisibleUpdate {
			c.add(own)
		}
	}
	slices.SortStableFunc(c.columns, func(a, b column) int { return a.place() - b.place() })
	c.columns = c.columns[:min(len(c.columns), maxColumns)]
	if !c.isUpdate() && reads(e, "") { // the check counts the rows
		c.isChecked = true
	}
	return c
}

func (c *change) add(shown column) {
	c.columns = append(c.columns, shown)
	c.isChecked = c.isChecked || shown.isChecked
}

// place orders the columns of a change.
func (c column) place() (place int) {
	if !c.isChecked {
		place += 2
	}
	if stableValue(c.name, c.new) == generated {
		place++
	}
	return place
}

// transition describes the values of an update, such as "due → paid".
func (c column) transition() string {
	before := valueText(c.old)
	after := valueText(c.new)
	switch {
	case fmt.Sprint(c.old) == fmt.Sprint(c.new):
		return after + " once more"
	case before == after: // they differ in a part that valueText leaves out
		return after + " (changed)"
	}
	return before + " → " + after
}

// fieldsOf returns the columns of a row or the fields of a hash. Any other value is one field without a name.
func fieldsOf(value any) map[string]any {
	if fields, hasFields := value.(map[string]any); hasFields || value == nil {
		return fields
	}
	return map[string]any{"": value}
}

// changesOf returns the changes of a run, by the ID of the operation that has committed them, or 0 if that is unknown.
func changesOf(h history.History, reads func(history.Effect, string) bool) map[int][]change {
	for _, s := range items.Filter(h.Steps, func(s history.Step) bool { return s.Kind == "evict" }) { // it has its own line
		h.Effects = items.Without(h.Effects, func(e history.Effect) bool {
			return e.Verb == "del" && e.Transaction == s.Transactions[e.Place]+1
		})
	}
	commits := h.Commits()
	effects := items.Filter(h.Effects, isOfStore)
	firstRow := map[string]string{}
	hasSiblings := map[string]bool{}
	for _, e := range effects {
		if id, exists := firstRow[e.Object]; !exists {
			firstRow[e.Object] = e.ID
		} else if id != e.ID {
			hasSiblings[e.Object] = true
		}
	}
	all := map[int][]change{}
	lastOfRow := map[[2]string]change{}
	for _, e := range effects {
		commit := commits.Of(e.Place, e.Transaction)
		if commit.Operation == nil {
			all[0] = append(all[0], changeOf(e, reads))
			continue
		}
		e.Operation = commit.ID
		isItsInsert := func(c change) bool { return c.Object == e.Object && c.ID == e.ID && c.isInsert() }
		updatesKnownRow := e.ID != "" && e.Before != nil && e.After != nil
		if at := slices.IndexFunc(all[commit.ID], isItsInsert); at >= 0 && updatesKnownRow {
			// No other session has seen the row before this update.
			e.Before = nil
			e.Verb = all[commit.ID][at].Verb
			all[commit.ID] = slices.Delete(all[commit.ID], at, at+1)
		}
		c := changeOf(e, reads)
		row := [2]string{e.Object, e.ID}
		isNoOp := c.isUpdate() && len(c.columns) == 0 && !c.changesValue
		if last := lastOfRow[row]; isNoOp && last.isUpdate() {
			c.overwrite(last, commit)
		}
		lastOfRow[row] = c
		c.hasSiblings = hasSiblings[e.Object]
		all[commit.ID] = append(all[commit.ID], c)
	}
	return all
}

// overwrite gives an update that has changed nothing the columns that it writes again after the row's last change. That
// is how a lost update looks.
func (c *change) overwrite(last change, commit history.Commit) {
	for _, each := range last.columns {
		writesIt := func(op *history.Operation) bool {
			assignments, _, _ := strings.Cut(strings.ToLower(op.Request.Text), "where")
			namesColumn := slices.Contains(history.NamesIn(assignments), strings.ToLower(each.name))
			return namesColumn && slices.Contains(op.Writes, c.Object)
		}
		if last.Operation != c.Operation && slices.ContainsFunc(commit.Statements, writesIt) {
			each.old = each.new
			c.add(each)
		}
	}
}

// describeChanges completes the line of a commit or another write, as in "saves orders.status: due → paid".
func (l *Line) describeChanges(all []change) {
	isChecked := func(c change) bool { return c.isChecked }
	others := items.Without(all, isChecked)
	hasValues := func(c change) bool { return len(c.columns) > 0 }
	l.changes = slices.Concat(items.Filter(all, isChecked), items.Filter(others, hasValues), items.Without(others, hasValues))
	l.isChecked = len(others) < len(all)
	keys := []string{history.WithoutIDs(l.What)}
	var texts []string
	for _, c := range l.changes {
		saysNothing := len(texts) > 0 && c.isUpdate() && !hasValues(c)
		keys = append(keys, c.key())
		addsSomething := !saysNothing && !slices.Contains(texts, c.String())
		if c.isChecked || addsSomething {
			texts = append(texts, c.String())
		}
	}
	switch {
	case len(texts) == 0 && !l.Database && l.op.Reply.Table != nil: // a script, whose result may tell a claim from a poll
		got := l.op.Reply.Table.Rows[0][0]
		l.What = l.What + ", and gets " + valueText(got)
		keys = append(keys, fmt.Sprint(got == "null"))
	case len(texts) == 0 && l.op.Item != "" && l.op.Story == "": // such as a SET of the value that the key has
		l.What += ", " + shortIDs(l.op.Item)
		keys = append(keys, history.KeyPattern(l.op.Item))
	case len(texts) == 0:
	case l.Database:
		l.What = "saves " + strings.Join(texts, ", ")
		keys = keys[1:]
	default:
		l.What += ", " + strings.Join(texts, ", ")
	}
	slices.Sort(keys)
	l.key = strings.Join(slices.Compact(keys), "\n")
	l.shape = history.WithoutIDs(l.key)
}

// key returns the text by which the changes of two runs are compared. Only a checked number is part of it, as any other
// may count heartbeats.
func (c change) key() string {
	key := fmt.Sprint(c.table(), c.isChecked, c.Before == nil, c.After == nil)
	for _, each := range c.columns {
		values := stableValue(each.name, each.old) + " " + stableValue(each.name, each.new)
		if each.isChecked || !history.HasDigit(values) {
			key += fmt.Sprintln("", history.WithoutIDs(each.name), values)
		}
	}
	return key
}

// String describes the change, such as "orders.status: due → paid" or "a new row in orders (status due)".
func (c change) String() string {
	var texts []string
	for _, each := range c.columns {
		switch name := valueText(each.name); {
		case c.Kind == history.KeyEffect && each.name != "":
			texts = append(texts, fmt.Sprintf("[%s]: %s", name, each.transition()))
		case c.isUpdate():
			texts = append(texts, each.name+": "+each.transition())
		case c.After == nil:
			texts = append(texts, each.name+" "+valueText(each.old))
		default:
			texts = append(texts, each.name+" "+valueText(each.new))
		}
	}
	values := strings.Join(texts, ", ")
	row := c.Object
	if c.hasSiblings && c.ID != "" {
		row += "[" + valueText(c.ID) + "]"
	}
	switch {
	case c.Kind == history.KeyEffect:
		return shortIDs(c.Object) + values
	case c.isUpdate() && values == "":
		return c.Object
	case c.isUpdate():
		return row + "." + values
	case c.After == nil:
		return strings.TrimSuffix("the deletion of a row in "+c.Object+" ("+values+")", " ()")
	}
	return strings.TrimSuffix("a new row in "+c.Object+" ("+values+")", " ()")
}

func isTime(value any) bool { return !history.DateOf(fmt.Sprint(value)).IsZero() }

// generated stands for a value that may differ between two runs that do the same.
const generated = "#"

// stableValue returns a column's value if that is null, a state, a flag, a count or an amount, and otherwise generated.
func stableValue(name string, value any) string {
	if list, isList := value.([]any); isList {
		return fmt.Sprint(len(list))
	}
	text := fmt.Sprint(value)
	isID := name == "id" || strings.HasSuffix(name, "_id") || strings.HasSuffix(name, "Id")
	isAmount := history.IsNumber(text) && !isID && !isTime(text)
	if isWord := !history.HasDigit(text) && len(text) <= maxValueBytes; isWord || isAmount {
		return text
	}
	return generated
}

// valueText returns a short form of a value, in which the part that tells it from others survives.
func valueText(value any) string {
	text := fmt.Sprint(value)
	switch value := value.(type) {
	case nil:
		return "empty"
	case []any:
		if len(value) == 1 {
			return "1 item"
		}
		return fmt.Sprint(len(value), " items")
	case map[string]any:
		encoded, _ := json.Marshal(value) // it was decoded from JSON
		text = string(encoded)
	}
	if text == "" {
		return `""`
	} else if date := history.DateOf(text); !date.IsZero() && !history.IsNumber(text) && len(text) > len(time.DateOnly) {
		return date.Format(time.DateTime)
	}
	return history.Truncate(shortIDs(strings.Join(strings.Fields(text), " ")), maxValueBytes)
}

// shortIDs replaces each long generated word in a text by its end, such as …2fde.
func shortIDs(text string) string {
	const shortestGenerated, shown = 20, 4
	endsWord := func(r rune) bool {
		isInWord := unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-'
		return r > unicode.MaxASCII || !isInWord
	}
	for _, word := range strings.FieldsFunc(text, endsWord) {
		if len(word) >= shortestGenerated && history.HasDigit(word) && !history.IsNumber(word) {
			text = strings.Replace(text, word, "…"+word[len(word)-shown:], 1)
		}
	}
	return text
}
