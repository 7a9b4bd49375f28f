package try

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
)

// isRepeatedAtOnce reports whether a call or a statement was done twice because it was repeated at once, after a lost
// reply. That needs a different fix from a worker that records the failure and retries later.
func (o *outcome) isRepeatedAtOnce() bool {
	return o.kind == twice && o.steps != nil && !o.kills && !o.twoWorkers &&
		o.isRepeatedNext(o.observation.beforeTimePasses())
}

// beforeTimePasses returns the events before the scenario first moves the clock.
func (r *observation) beforeTimePasses() []history.Event {
	for _, step := range r.result.History.Steps {
		if step.Kind == "advance" {
			isLater := func(e history.Event) bool { return e.Sequence > step.After }
			return slices.DeleteFunc(r.result.History.Events(), isLater)
		}
	}
	return r.result.History.Events()
}

// nameQualifier distinguishes findings that end alike but need different fixes. It is part of a scenario's name, and
// usually empty.
func (o *outcome) nameQualifier() string {
	switch {
	case o.isRepeatedAtOnce():
		return "-at-once"
	case o.lateCommit:
		return "-" + o.name
	}
	return ""
}

// numberOrID matches the parts of a program's output that vary between runs: numbers and ids.
var numberOrID = regexp.MustCompile(`[0-9a-fA-F-]*\d[0-9a-fA-F-]*`)

// findingKey is the same for outcomes that are reported as one. Two different start-up errors are two findings.
func (o *outcome) findingKey() string {
	reason := ""
	for _, worker := range o.observation.result.History.Workers {
		if o.kind == wontStart && slices.Contains(o.broken, worker.Worker) {
			reason = numberOrID.ReplaceAllString(worker.ExitReason(), "")
		}
	}
	return o.cause() + o.nameQualifier() + " " + reason
}

// scenarioName is the name of an outcome's scenario. The same finding has the same name in the next try, and replaces
// its file.
func (t *trial) scenarioName(o *outcome) string {
	suffixes := map[kind]string{
		twice: "-twice", lost: "-lost", stuck: "-stuck", hangs: "-stuck", wontStart: "-wont-start",
	}
	subject := cmp.Or(o.subject, o.worker)
	if o.kind == noProblem {
		subject = t.jobNoun
	}
	return nameFrom(subject, "-") + suffixes[o.kind] + o.nameQualifier()
}

// title is the title of an outcome's scenario: what a correct worker guarantees.
func (t *trial) title(o *outcome) string {
	guarantee := t.oneJob() + " is done in the end"
	switch {
	case o.kind == wontStart:
		guarantee = "the worker starts again"
	case o.kind == twice:
		guarantee = t.oneJob() + " is done once"
	}
	return fmt.Sprintf("%s, although the worker %s", guarantee, o.faultText())
}

// headline is what happened, in capitals.
func (t *trial) headline(o *outcome) string {
	switch o.kind {
	case twice:
		if call, ok := t.loadedSystem().Call(o.subject); ok && len(call.Says) == 2 {
			return strings.ToUpper(call.Says[1]) + " TWICE"
		}
		return "DONE TWICE"
	case lost:
		return "LOST"
	case stuck, hangs:
		return "STUCK"
	}
	return "WON'T START"
}

// mailTwiceOrNever is true of every worker: it can only choose which of the two may happen.
const mailTwiceOrNever = "a mail server can't detect a repeat, so after a crash a mail is sent twice or never"

// explain says why it went wrong, and what to change; empty if no rule applies.
func (t *trial) explain(o *outcome) (why, fix string) {
	job := t.jobNoun
	if job == "run" { // a restart is a new run, so the advice must be about the items that a run works on
		job = "job"
	}
	if o.lateCommit && o.hasWorkLeft() {
		return "a job gets its id before it is committed, and the worker looks only for higher ids than it has seen",
			"look for all unfinished jobs, whatever their id"
	}
	if o.isRepeatedAtOnce() {
		return "the reply was lost, and a client library or a driver repeated the request at once",
			"let it retry only idempotent requests: look for a setting, or a newer version"
	}
	service := serviceOf(o.subject)
	serviceName := t.loadedSystem().ServiceName(service)
	call, isCall := t.loadedSystem().Call(o.subject)
	if o.kind == lost && isCall && o.event == o.subject && !o.kills && !o.twoWorkers {
		return "the call failed, but the worker ignored the error",
			"save the " + job + " as done only if the call succeeds, and otherwise retry later"
	}
	if o.kind == lost && o.changesAtOnce() && strings.Contains(o.verb, "pop") && o.phase == history.Reply {
		return o.server + " removed the job when it handed it out, and the worker never got it",
			"use a queue that keeps a job until it is done, as BLMOVE and streams do"
	}
	if o.kind == lost && service == scenario.MailName {
		return mailTwiceOrNever,
			"if a missing mail is worse than a second one, mark it as sent only after sending; if not, delete this test"
	}
	if o.kind == lost && isCall {
		return "the " + job + " is saved, but nothing in the database shows that the call is still pending",
			"save the pending call in the same transaction, retry it at startup, and mark it as done only afterwards"
	}
	if t.isStuckMidway(o) {
		return "the " + job + " is marked before the work is done, and nothing picks it up if the worker dies",
			"find jobs that stay in this state too long, and retry them if that is safe"
	}
	accepted := o.observation.accepted(o.subject)
	if o.kind != twice || len(accepted) < 2 {
		return "", ""
	}
	key, nextKey := accepted[0].Call.Key, accepted[1].Call.Key
	honoursKeys := call.Key != nil && isReadyMade(service) // unknown for other services
	switch {
	case o.twoWorkers && key == "" && accepted[0].Worker != accepted[1].Worker && !honoursKeys:
		return "both workers took the same " + job,
			"claim it in one statement that only one worker can win, such as select … for update skip locked"
	case service == scenario.MailName:
		return mailTwiceOrNever,
			"if a second mail is worse than a missing one, mark it as sent before sending; if not, delete this test"
	case key == "" && !honoursKeys:
		return "nothing tells " + serviceName + " that it is the same call",
			"if it takes idempotency keys, build one from the " + job + "'s id; if not, ask it whether the call " +
				"succeeded before you retry"
	case key == "":
		return "the call has no idempotency key, so " + serviceName + " can't detect the repeat",
			"send a key built from the " + job + "'s id"
	case key == nextKey:
		return "the call was repeated with the same key, but with --exactly-once that counts as a second one",
			"ask " + serviceName + " whether the call succeeded before you retry"
	}
	return fmt.Sprintf("each attempt has its own key, so %s sees two %ss", serviceName, t.callNoun(o.subject)),
		"build the key from the " + job + "'s id, so each attempt sends the same one"
}

// isStuckMidway reports whether the job is stuck in a state that is neither its first nor its last, such as "running".
func (t *trial) isStuckMidway(o *outcome) bool {
	return o.kind == stuck && slices.ContainsFunc(t.facts, func(f fact) bool {
		known := append(f.values(&t.beforeJobRun), f.values(&t.jobRun)...)
		isJobState := f.table == t.jobTable || t.jobNoun == "run" && statusColumn.MatchString(f.column)
		return f.name == o.subject && isJobState && f.column != "" &&
			len(without(distinct(f.values(&o.observation)), known)) > 0
	})
}

// oneJob is what the worker was given: 1 order.
func (t *trial) oneJob() string { return "1 " + t.jobNoun }

// rowNoun is the noun for a row of a table. ORMs have tables "Order" or "orders".
func rowNoun(table string) string {
	return strings.ToLower(strings.TrimSuffix(strings.ReplaceAll(table, `"`, ""), "s"))
}

// callNoun is the noun for a call: charge for "charges", and mail for "sends a mail".
func (t *trial) callNoun(name string) string {
	call, _ := t.loadedSystem().Call(name)
	if len(call.Says) != 2 {
		return "call"
	}
	words := strings.Fields(call.Says[0])
	if len(words) == 1 {
		return strings.TrimSuffix(words[0], "s")
	}
	return words[len(words)-1]
}

func counted(number int, noun string) string {
	if number == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", number, noun)
}

// describeWork says what the worker does with its work: each thing once, in order.
func (t *trial) describeWork() string {
	var parts, tables []string
	described, heartbeats := map[string]bool{}, t.noJobRun.heartbeats()
	flushTables := func() {
		if len(tables) > 0 {
			parts = append(parts, "changes "+strings.Join(slices.Compact(slices.Sorted(slices.Values(tables))), " and "))
			tables = nil
		}
	}
	for _, e := range t.jobRun.result.History.Replies() {
		switch {
		case e.Idle || described[e.Label()] || heartbeats[workerAndLabel(e.Operation)]:
		case e.Kind == history.ServiceCall && e.MayChange() && len(e.Names) > 0:
			flushTables()
			described[e.Label()] = true
			if call, _ := t.loadedSystem().Call(e.Names[0]); e.To == scenario.MailName && len(call.Says) > 0 {
				parts = append(parts, call.Says[0])
			} else {
				parts = append(parts, fmt.Sprintf("calls %s at %s", e.Label(), e.Server))
			}
		case e.Kind == history.Query && !e.Transactional && e.MayChange():
			flushTables()
			parts, described[e.Label()] = append(parts, story.QueryText(e.Operation)), true
		default:
			for _, table := range e.Writes {
				if !described[table] {
					tables, described[table] = append(tables, table), true
				}
			}
		}
	}
	flushTables()
	return strings.Join(parts, ", then ")
}
