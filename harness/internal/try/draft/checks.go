package draft

import (
	"fmt"
	"maps"
	"math"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// groupOf returns the name under which a check reads an effect, such as main.orders or stripe.pay.
func groupOf(e history.Effect) string {
	if e.Kind == history.KeyEffect {
		return e.Place + "." + history.WithoutIDs(e.Object)
	}
	return e.Place + "." + e.Object
}

func countIn(h history.History, group string) (count int) {
	for _, e := range h.Effects {
		if groupOf(e) == group {
			count++
		}
	}
	return count
}

// groups returns the job's effects of the given kinds by group, and the groups in the order of their first effect. It
// leaves out a group in which the job does nothing that the programs would not do without it.
func (j Job) groups(kinds ...history.EffectKind) (names []string, effects map[string][]history.Effect) {
	effects = map[string][]history.Effect{}
	for _, e := range j.Run.Effects {
		if name := groupOf(e); slices.Contains(kinds, e.Kind) {
			if effects[name] = append(effects[name], e); len(effects[name]) == 1 {
				names = append(names, name)
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return j.IsAdded() && len(effects[name]) <= countIn(j.Start, name)
	}), effects
}

// check returns the line of a check. It is only a comment if the programs change the group at each start, as the
// expected value then depends on the number of crashes.
func (j Job) check(group, body, comment string) string {
	if countIn(j.Restart, group) > 0 {
		return fmt.Sprintf("# - check: {%s} # your programs also change this without a job", body)
	}
	return strings.TrimSuffix(fmt.Sprintf("- check: {%s} # %s", body, comment), " # ")
}

// callChecks returns a check of the number of effects of each call.
func (j Job) callChecks() (lines []string) {
	names, effects := j.groups(history.CallEffect)
	for _, name := range names {
		call, isNamed := j.System.Call(name)
		if !isNamed || call.IsRead() {
			continue
		}
		count := fmt.Sprint(len(effects[name]))
		mayRepeat, comment := repetitionOf(call)
		if mayRepeat {
			count = "{min: " + count + "}"
		}
		lines = append(lines, j.check(name, fmt.Sprintf("journal: %s, count: {effects: %s}", name, count), comment))
		if refs := countRefs(j.Run, name); mayRepeat && refs > 1 {
			lines = append(lines,
				j.check(name, fmt.Sprintf(reachesAll, name, refs), "a duplicate must not hide a loss"))
		}
	}
	return lines
}

// reachesAll is the body of a check that a call takes effect for a number of different refs, such as recipients.
const reachesAll = `title: %[1]s reaches all %[2]d, of: calls, never: ` +
	`"select count(distinct ref) as reached from calls where call = '%[1]s' and effect having reached < %[2]d"`

// countRefs counts the different refs for which a call was accepted.
func countRefs(h history.History, call string) int {
	refs := map[string]bool{}
	for _, op := range h.Calls(call) {
		if op.Call.Accepted && op.Call.Ref != "" {
			refs[op.Call.Ref] = true
		}
	}
	return len(refs)
}

// repetitionOf reports whether a correct program may make a call take effect twice, and explains the check.
func repetitionOf(call scenario.Call) (mayRepeat bool, comment string) {
	method, _ := call.Method()
	switch {
	case call.Does.IsPayment():
		return false, ""
	case slices.Contains([]scenario.Purpose{scenario.DoesOffer, scenario.DoesApprove, scenario.DoesCatalog}, call.Does):
		return true, "no money moves, so a spare one is harmless"
	case method == http.MethodPut || method == http.MethodDelete:
		return true, "a repeated " + method + " is harmless"
	case call.Key == nil:
		return true, "it takes no idempotency key, so a crash can repeat it. Write max to allow loss instead"
	case call.Key.Header == scenario.AnyKey:
		return false, "assumes that it takes an idempotency key. If not, allow duplicates: {min: 1}"
	}
	return false, ""
}

// queueChecks returns a check for each queue or list in which the job leaves messages, as for a consumer that is not
// under test.
func (j Job) queueChecks() (lines []string) {
	names, effects := j.groups(history.MessageEffect, history.KeyEffect)
	for _, name := range names {
		left := 0
		for _, e := range effects[name] {
			left += countMessages(e, e.After) - countMessages(e, e.Before)
		}
		if left > 0 {
			body := fmt.Sprintf("effects: %s, count: {min: %d}", quote(j.Parameterize(name)), left)
			lines = append(lines, j.check(name, body, "a crash can repeat a message, so its consumer must deduplicate"))
		}
	}
	return lines
}

// countMessages counts the messages in the old or new value of an effect.
func countMessages(e history.Effect, value any) int {
	if e.Kind == history.MessageEffect && value != nil {
		return 1
	}
	list, _ := value.([]any)
	return len(list)
}

// record is a row or a key with a single value, as the run has left it.
type record struct {
	first, last map[string]any // its first known value, and its final one
	isNew       bool
	isSubmitted bool // the job's own SQL or command has added it
}

// recordsOf folds the effects on one table or key. It leaves out what the run has deleted, and keys with several
// values.
func (j Job) recordsOf(effects []history.Effect) (records []*record) {
	for _, e := range effects {
		before, after := columnsOf(e, e.Before), columnsOf(e, e.After)
		at := slices.IndexFunc(records, func(r *record) bool {
			return before != nil && reflect.DeepEqual(r.last, before)
		})
		switch {
		case at >= 0:
			records[at].last = after
		case e.Before == nil:
			records = append(records, &record{after, after, true, e.Transaction <= j.Submitted[e.Place]})
		default:
			records = append(records, &record{first: before, last: after})
		}
	}
	return slices.DeleteFunc(records, func(r *record) bool { return r.last == nil })
}

func columnsOf(e history.Effect, value any) map[string]any {
	if text, isText := value.(string); isText && e.Kind == history.KeyEffect {
		return map[string]any{"value": text}
	}
	if row, isRow := value.(map[string]any); isRow && e.Kind == history.RowEffect {
		return row
	}
	return nil
}

var (
	// stateWord matches values such as paid or NOT_SENT, but no id, token or date.
	stateWord = regexp.MustCompile(`^([a-z]+([_-][a-z]+)*|[A-Z]+(_[A-Z]+)*)$`)
	// amount matches a balance or a stock, but no timestamp.
	amount = regexp.MustCompile(`^-?\d{1,9}(\.\d{1,4})?$`)
)

// finalState returns the columns that the run has changed, each list as the body of `with`. It is sure of states, flags
// and amounts. Another number in a new row is as likely to count attempts as to be a state, so that is in doubt.
func (j Job) finalState(r *record) (sure, inDoubt string) {
	var columns, numbers []string
	for _, name := range slices.Sorted(maps.Keys(r.last)) {
		before, value := fmt.Sprint(r.first[name]), fmt.Sprint(r.last[name])
		column := quote(name) + ": " + quoteValue(value)
		switch isNumber := amount.MatchString(before) && amount.MatchString(value); {
		case r.last[name] == nil || j.Parameterize(value) != value:
		case r.isNew && !r.isSubmitted && (j.hasAmount(value) || isStatus(name, value)):
			columns = append(columns, column)
		case before == value:
		case stateWord.MatchString(value), isNumber && (!r.isNew || !isSmallStep(before, value)):
			columns = append(columns, column)
		case isNumber:
			numbers = append(numbers, column)
		}
	}
	return strings.Join(columns, ", "), strings.Join(numbers, ", ")
}

// isStatus reports whether a column of a new row holds an outcome, such as paid. Another word may be a random code.
func isStatus(column, value string) bool {
	column = strings.ToLower(column)
	return (strings.HasSuffix(column, "status") || strings.HasSuffix(column, "state")) && stateWord.MatchString(value)
}

// isSmallStep reports whether two numbers differ by less than 10, as those of a counter or an enumeration do.
func isSmallStep(before, after string) bool {
	from, _ := strconv.ParseFloat(before, 64) // both match amount
	to, _ := strconv.ParseFloat(after, 64)
	return math.Abs(to-from) < 10
}

// hasAmount reports whether the job's input contains the number. A single digit would match a generated id by chance.
func (j Job) hasAmount(value string) bool {
	return len(value) > 1 && amount.MatchString(value) && slices.Contains(history.WordsOf(j.TextIn(j.Run)), value)
}

// quoteValue quotes a value that YAML would not read as a text.
func quoteValue(value string) string {
	if amount.MatchString(value) || value == "true" || value == "false" {
		return `"` + value + `"`
	}
	return quote(value)
}

// dataChecks returns checks of the final states in each table and key, and of the number of rows that the programs add.
func (j Job) dataChecks() (lines []string) {
	names, effects := j.groups(history.RowEffect, history.KeyEffect)
	for _, name := range names {
		records, counts := j.recordsOf(effects[name]), map[string]int{}
		doubts := map[string]int{}
		for _, r := range records {
			sure, inDoubt := j.finalState(r)
			counts[sure]++
			doubts[inDoubt]++
		}
		subject := "effects: " + quote(j.Parameterize(name))
		for _, state := range slices.Sorted(maps.Keys(counts)) {
			if state != "" {
				lines = append(lines,
					j.check(name, fmt.Sprintf("%s, with: {%s}, count: %d", subject, state, counts[state]), ""))
			}
		}
		for _, state := range slices.Sorted(maps.Keys(doubts)) {
			if state != "" {
				const format = "# - check: {%s, with: {%s}, count: %d} # enable this, unless it counts attempts"
				lines = append(lines, fmt.Sprintf(format, subject, state, doubts[state]))
			}
		}
		if slices.ContainsFunc(records, func(r *record) bool { return r.isNew && !r.isSubmitted }) {
			comment := fmt.Sprintf("if this is a log, allow more: {min: %d}", len(records))
			lines = append(lines, j.check(name, fmt.Sprintf("%s, count: %d", subject, len(records)), comment))
		}
	}
	return lines
}
