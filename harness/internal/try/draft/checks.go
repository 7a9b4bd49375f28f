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
	"lostreply/harness/internal/items"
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
// leaves out a group in which the job does nothing beyond its prerequisites, and what the programs would do without it.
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
		isRoutine := j.IsAdded() && len(effects[name]) <= countIn(j.Start, name)
		return isRoutine || !slices.ContainsFunc(effects[name], j.isOwn)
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
		mayRepeat, comment := j.repetitionOf(name, call)
		least := len(effects[name])
		if j.repeated != nil && countIn(*j.repeated, name) != least {
			least, mayRepeat, comment = min(least, countIn(*j.repeated, name)), true, "the number varies without a fault"
		}
		if alone := j.countAlone(name, call); alone*2 > least {
			least, comment = alone*2, fmt.Sprintf("one job alone makes %d, but two made only %d: they share a key", alone, least)
		}
		count := fmt.Sprint(least)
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
func (j Job) repetitionOf(name string, call scenario.Call) (mayRepeat bool, comment string) {
	method, _ := call.Method()
	lacksKey := slices.ContainsFunc(j.Run.Calls(name), func(op *history.Operation) bool { return op.Call.Key == "" })
	switch {
	case isHarmless(call):
		return true, "no money moves, so a spare one is harmless"
	case call.Does.IsPayment():
		return false, ""
	case method == http.MethodPut || method == http.MethodDelete:
		return true, "a repeated " + method + " is harmless"
	case j.isRace: // nothing crashes
		return false, ""
	case call.Key == nil || lacksKey:
		return true, "it has no idempotency key, so a crash can repeat it. Write max to allow loss instead"
	}
	return false, ""
}

func isHarmless(call scenario.Call) bool {
	return slices.Contains([]scenario.Purpose{scenario.DoesOffer, scenario.DoesApprove, scenario.DoesCatalog}, call.Does)
}

// countAlone returns the effects of a call in the run with one job, if the service has taken the second job's call for
// a retry of the first one's. Otherwise it returns 0.
func (j Job) countAlone(name string, call scenario.Call) int {
	isDeduplicated := func(op *history.Operation) bool { return op.Call.Key != "" && (op.Call.Replayed || op.Call.Conflict) }
	if j.one == nil || isHarmless(call) || slices.ContainsFunc(j.one.Calls(name), isDeduplicated) ||
		!slices.ContainsFunc(j.Run.Calls(name), isDeduplicated) {
		return 0
	}
	hasOtherContent := func(op *history.Operation) bool {
		return slices.ContainsFunc(j.Run.Calls(name), func(other *history.Operation) bool {
			return other.Call.Key == op.Call.Key && other.Call.Body != op.Call.Body
		})
	}
	if !call.Does.IsPayment() && !slices.ContainsFunc(j.Run.Calls(name), hasOtherContent) {
		return 0 // both jobs may rightly need the same thing, such as their customer
	}
	return countIn(*j.one, name)
}

// responseChecks returns a check of what the job's command is told.
func (j Job) responseChecks() []string {
	var senders []string
	requests, acknowledged := j.ownRequests(), 0
	for _, request := range requests {
		senders = append(senders, "'"+request[0].Worker+"'")
		if request.Outcome() == history.Acknowledged {
			acknowledged++
		}
	}
	slices.Sort(senders)
	own := "from requests where sender in (" + strings.Join(slices.Compact(senders), ", ") + ")"
	switch {
	case len(requests) == 0:
		return nil
	case j.isRace:
		return []string{fmt.Sprintf(requestsSucceed, acknowledged, len(requests), own)}
	case acknowledged < len(requests):
		return nil
	}
	return []string{fmt.Sprintf(noRequestFails, own)}
}

const (
	requestsSucceed = `- check: {title: %[1]d of %[2]d requests succeed, of: requests, never: ` +
		`"select count(*) as succeeded %[3]s and outcome = 'acknowledged' having succeeded <> %[1]d"}`
	// noRequestFails looks only at the first failure, because a command that has failed is restarted, and repeats its
	// requests.
	noRequestFails = `- check: {title: no request fails for good, of: requests, never: ` +
		`"select path, status from (select * %s and outcome <> 'acknowledged' order by request limit 1) ` +
		`where status >= 500 or outcome = 'refused' and attempts = 1"} # a retry may be refused, as its work is done`
)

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
	isSubmitted bool            // the job's own SQL or command has added it
	isOwn       bool            // it has changed after the job's prerequisites
	isGiven     bool            // it existed before the job's work began
	changed     map[string]bool // the columns that have changed at any time
}

// has reports whether the record ends with some values.
func (r *record) has(values map[string]string) bool {
	for name, value := range values {
		if r.last[name] == nil || fmt.Sprint(r.last[name]) != value {
			return false
		}
	}
	return true
}

// recordsOf folds the effects on one table or key. It leaves out keys with several values. deleted counts the rows
// that the job was given, and has deleted.
func (j Job) recordsOf(effects []history.Effect) (records []*record, deleted int) {
	for _, e := range effects {
		before, after := columnsOf(e, e.Before), columnsOf(e, e.After)
		at := slices.IndexFunc(records, func(r *record) bool {
			return before != nil && reflect.DeepEqual(r.last, before)
		})
		if at < 0 {
			r := &record{first: before, isNew: e.Before == nil, changed: map[string]bool{}}
			if r.isNew {
				r.first, r.isSubmitted = after, e.Transaction <= j.Submitted[e.Place]
			}
			r.isGiven = !r.isNew || r.isSubmitted || !j.isOwn(e)
			at, records = len(records), append(records, r)
		}
		r := records[at]
		r.last, r.isOwn = after, r.isOwn || j.isOwn(e)
		for name, value := range after {
			r.changed[name] = r.changed[name] || before != nil && fmt.Sprint(before[name]) != fmt.Sprint(value)
		}
		if e.Kind == history.RowEffect && after == nil && r.isGiven && j.isOwn(e) {
			deleted++
		}
	}
	return slices.DeleteFunc(records, func(r *record) bool { return r.last == nil }), deleted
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

// finalState returns the final values of the columns that the run has changed. It is sure of states, flags and amounts.
// Another number in a new row is as likely to count attempts as to be a state, so that is in doubt.
func (j Job) finalState(r *record) (sure, inDoubt map[string]string) {
	sure, inDoubt = map[string]string{}, map[string]string{}
	for name, last := range r.last {
		before, value := fmt.Sprint(r.first[name]), fmt.Sprint(last)
		switch isNumber := amount.MatchString(before) && amount.MatchString(value); {
		case last == nil || j.Parameterize(value) != value:
		case r.isNew && !r.isSubmitted && (j.hasAmount(value) || isStatus(name, value)):
			sure[name] = value
		case !r.changed[name]:
		case stateWord.MatchString(value), isNumber && (!r.isNew || !isSmallStep(before, value)):
			sure[name] = value
		case isNumber:
			inDoubt[name] = value
		}
	}
	return sure, inDoubt
}

// withValues returns the body of the key `with`.
func withValues(values map[string]string) string {
	var columns []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		columns = append(columns, quote(name)+": "+quoteValue(values[name]))
	}
	return strings.Join(columns, ", ")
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

// rowsAreDeleted is the body of a check that a number of rows are deleted from a table.
const rowsAreDeleted = `title: %[1]s, of: changes, never: "select count(*) as deleted from changes ` +
	`where name = '%[2]s' and action = 'delete' having deleted < %[3]d"`

// rowsAreUpdated is the body of a check that a table gets a number of updates.
const rowsAreUpdated = `title: %[1]s, of: changes, never: "select count(*) as updated from changes ` +
	`where name = '%[2]s' and action = 'update' having updated < %[3]d"`

// countUpdatedWithoutState counts the rows that the job was given, and in which it has changed only values that no
// check can restate, such as a password's hash or a date.
func (j Job) countUpdatedWithoutState(records []*record) int {
	return len(items.Filter(records, func(r *record) bool {
		sure, inDoubt := j.finalState(r)
		isChanged := slices.Contains(slices.Collect(maps.Values(r.changed)), true)
		return r.isGiven && r.isOwn && isChanged && len(sure)+len(inDoubt) == 0
	}))
}

// dataChecks returns checks of the final states in each table and key, and of the rows that the programs add and
// delete.
func (j Job) dataChecks() (lines []string) {
	names, effects := j.groups(history.RowEffect, history.KeyEffect)
	for _, name := range names {
		records, deleted := j.recordsOf(effects[name])
		counts, doubts := map[string]int{}, map[string]int{}
		countWith := func(values map[string]string) int {
			return len(items.Filter(records, func(r *record) bool { return r.has(values) }))
		}
		for _, r := range items.Filter(records, func(r *record) bool { return r.isOwn }) {
			sure, inDoubt := j.finalState(r)
			counts[withValues(sure)], doubts[withValues(inDoubt)] = countWith(sure), countWith(inDoubt)
		}
		if table := effects[name][0].Object; deleted > 0 {
			lines = append(lines, j.check(name, fmt.Sprintf(rowsAreDeleted, quote(table+" loses its rows"), table, deleted), ""))
		}
		if updated := j.countUpdatedWithoutState(records); updated > 0 && effects[name][0].Kind == history.RowEffect {
			table := effects[name][0].Object
			lines = append(lines, j.check(name, fmt.Sprintf(rowsAreUpdated, quote(table+" is updated"), table, updated),
				"its new values are no states or amounts, so say which ones matter"))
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
		if slices.ContainsFunc(records, func(r *record) bool { return !r.isGiven }) {
			comment := fmt.Sprintf("if this is a log, allow more: {min: %d}", len(records))
			lines = append(lines, j.check(name, fmt.Sprintf("%s, count: %d", subject, len(records)), comment))
		}
	}
	return lines
}
