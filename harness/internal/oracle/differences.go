package oracle

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// classifyDifference turns a difference into an anomaly. The classify methods that it dispatches to set the entry's
// Kind, Shape, Detail and Expectation, and return its severity.
func (c *comparison) classifyDifference(d compare.Difference) entry {
	f := d.Entity()
	e := entry{d: d, incomplete: d.Incomplete, Anomaly: Anomaly{
		Kind: Wrong, Topic: AboutValue, Subject: f.Group, Field: d.Field, Call: f.Call,
		Name: d.Name(), Table: f.Table(), Class: c.ClassOf(d), Times: d.Times, IsInternal: c.isLibraryKey(f),
	}}
	var severity classify.Severity
	switch {
	case f.Kind == compare.ProgramKind:
		severity = c.classifyProgram(&e)
	case d.Check != "":
		e.Check = d.Check
		severity = c.classifyCheck(&e)
	case d.InResponse:
		severity = c.classifyResponse(&e)
	case d.Link != nil:
		severity = c.classifyLink(&e)
	case f.Kind == compare.ReplyKind:
		severity = c.classifyReply(&e)
	case f.Call != nil:
		severity = c.classifyCall(&e)
	default:
		severity = c.classifyRecord(&e)
	}
	if c.DaysLate(d) != 0 && !d.Overshoots() { // the value may be right for that later day
		severity = classify.Unknown
	}
	isConfirmed := c.AnswerTo(d) == compare.Result
	if isConfirmed {
		severity = min(severity, c.AsResult(f))
	}
	e.IsDeclared = isConfirmed || c.Known.Declared.Of(f.Place, e.Name) == compare.Result
	e.Stake, e.IsStoredMoney = c.stakeOf(d), c.Of(f, d.Field).IsStoredMoney
	e.rate(severity)
	if d.Check == "" {
		c.adjustForRunKind(&e)
		c.adjustForFailedRequest(&e)
	}
	return e
}

// isLibraryKey reports whether f is a key in the namespace of a library with built-in roles, such as bull:mail:active.
func (b *Model) isLibraryKey(f *compare.Entity) bool {
	namespace, _, hasNamespace := strings.Cut(f.Object, ":")
	isInIt := func(pattern string) bool { return strings.HasPrefix(pattern, namespace+":") }
	return f.Kind == history.KeyEffect && hasNamespace && slices.ContainsFunc(keysOf(b.Known.BuiltIn), isInIt)
}

// severityOf returns the severity of a field of f, or of f itself for compare.Whole.
func (b *Model) severityOf(f *compare.Entity, name string) classify.Severity {
	return b.Of(f, name).Severity
}

// severityOfEntity returns the severity of a whole record or call.
func (b *Model) severityOfEntity(f *compare.Entity) classify.Severity {
	return b.severityOf(f, compare.Whole)
}

// roleOfName returns the role of a name that belongs to no store, such as a call or a route.
func (b *Model) roleOfName(name string) compare.Role { return b.Known.Of("", name) }

// byAnswer returns the severity of an anomaly that only the user can assess. That is classify.Unknown until the user's
// answer is stored under `roles` in system.yaml. It also makes e.Name the key of that answer.
func (c *comparison) byAnswer(e *entry) classify.Severity {
	e.hasAspect = true
	if f := e.d.Entity(); c.Known.Of(f.Place, e.Name) != "" {
		return c.AsResult(f)
	}
	return classify.Unknown
}

// classifyProgram classifies a program that fails at every start, or that no longer exits.
func (c *comparison) classifyProgram(e *entry) classify.Severity {
	e.Kind, e.Table, e.Detail = WontStart, "", crashLoop{}
	if f := e.d.Entity(); f.Final()[compare.ValueField] == compare.Hangs {
		e.Kind, e.Shape, e.Detail = Stuck, Hangs, hang{f.Object}
	}
	return classify.Result
}

// classifyRecord classifies a difference in stored data.
func (c *comparison) classifyRecord(e *entry) (severity classify.Severity) {
	switch d, f := e.d, e.d.Entity(); {
	case d.Field == compare.CountField:
		return c.classifyChangeCount(e)
	case d.Field != compare.Whole:
		severity = c.classifyField(e)
	case d.Got == nil:
		c.classifyCount(e, Lost)
		if severity = c.severityOfEntity(f); severity == classify.Unknown && c.result.HasDanglingKey(f) {
			severity = classify.Result
		}
	case d.Want == nil:
		severity = c.classifyExtra(e)
	case d.Got.Final() == nil:
		e.Kind, e.Detail = Lost, removed{typeOf(f)}
		severity = c.severityOfEntity(d.Got)
	case f.Added:
		e.Kind, e.Detail = Stuck, leaked{typeOf(f)}
		e.Expectation = Expectation{Group: f.Group}
		severity = c.ByRole(f, compare.Whole).Severity
	default:
		e.Kind, e.Detail = Lost, notRemoved{typeOf(f)}
		e.Expectation = c.expect(nil, d.Got, compare.Whole)
		severity = c.severityOfEntity(f)
	}
	if c.classifySum(e) {
		return classify.Result
	}
	return severity
}

// classifyChangeCount classifies a wrong number of changes to data that also changes in the background.
func (c *comparison) classifyChangeCount(e *entry) classify.Severity {
	f, got, wanted := e.d.Entity(), e.d.Got.Final()[compare.CountField], e.d.Want.Final()[compare.CountField]
	e.Kind, e.Subject, e.Field = Lost, strings.TrimSuffix(f.Group, " "+f.ID), f.ID
	if e.d.IsHigher() {
		e.Kind = Twice
	}
	e.incomplete, e.Expectation = e.Kind == Lost, c.counting(c.Expected.All, e.Subject, nil)
	countsRows := f.ID == "" && f.Kind == history.RowEffect
	e.Detail = changeCount{name: f.Object, got: got, want: wanted, countsRows: countsRows}
	if f.ID != "" {
		changed := firstOf(c.All, func(other *compare.Entity) bool { return other.Group == e.Subject })
		e.Expectation = c.expect(nil, changed, f.ID)
	}
	return c.ByRole(f, compare.Whole).Severity
}

// adjustForRunKind refines an anomaly that occurred in an interleaving, or in the job that follows a fault.
func (c *comparison) adjustForRunKind(e *entry) {
	switch {
	case c.run.RunKind == Interleaving:
		if e.Kind == Stuck || e.Kind == Lost && e.Shape == General { // nothing was interrupted
			e.Kind = Wrong
		}
		e.IsCause = e.d.Field == compare.StatusField || c.IsState(e.Subject, e.Field)
	case c.run.RunKind == NextJob && e.incomplete && !c.NamesFirstJob(e.d.Entity()): // the first job already passed alone
		e.Kind, e.Shape, e.Detail = Stuck, Blocks, blockedJob{c.Noun, e.Detail}
	}
}

// adjustForFailedRequest refines an anomaly if a rejected request left an effect, or a failed retry deleted a result.
func (c *comparison) adjustForFailedRequest(e *entry) {
	want := e.d.Want
	isLeftOver := want == nil || !want.Added && len(want.States) == 1
	if c.run.RunKind == Interleaving || e.Shape == Refused || e.d.Entity().Kind == compare.ProgramKind {
		return
	}
	for _, reply := range c.Replies {
		if isLeftOver && c.isRefusedAndWithheld(reply) {
			e.Detail = rejectedWithEffect{reply.Last().StatusText(), e.Detail, e.Kind == Twice}
			e.Kind, e.Shape = Lost, Refused
			return
		}
		if e.d.Got != nil {
			continue
		}
		refused := c.History.RejectedRetry(reply.Copies)
		isInItsStore := refused != nil && want.Place == refused.To
		if isInItsStore && slices.ContainsFunc(c.Groups[want.Group], (*compare.Entity).IsTransient) {
			e.Shape = Discarded
			e.Detail = discardedResult{reply.Copies[0].Label(), typeOf(want)}
			e.rate(classify.External)
		}
	}
}

// isRefusedAndWithheld reports whether a non-GET request was rejected, and the expected run omits that request.
func (c *comparison) isRefusedAndWithheld(reply *compare.Entity) bool {
	hasArrived := func(f *compare.Entity) bool {
		return f.Group == reply.Group && f.ID == reply.ID && f.Last().Status > 0
	}
	return c.ClientOutcome(reply) == history.Refused && !reply.IsRead() &&
		!slices.ContainsFunc(c.Expected.Replies, hasArrived)
}

// classifyCount fills in e for a wrong number of rows, keys or messages.
func (c *comparison) classifyCount(e *entry, kind Kind) {
	f := e.d.Entity()
	count := recordCount{of: typeOf(f), got: countNew(c.FinalState, f.Group), want: countNew(c.Expected, f.Group)}
	e.Kind, e.Detail = kind, count
	if kind == Twice && count.got < count.want {
		e.Detail = duplicateAndMissing{count.of}
	}
	e.IsNoRepeat = kind == Twice && count.got == count.want && c.run.RunKind == Race
	e.Money, e.Expectation = c.HasAmount(f), c.expect(f, nil, compare.Whole)
}

// countNew counts the entities that a run added to a group and neither removed nor compensated.
func countNew(e *compare.FinalState, group string) int {
	isNew := func(f *compare.Entity) bool { return f.Added && f.Final()[compare.UndoneField] == "" }
	return len(items.Filter(e.Remaining(group), isNew))
}

// classifyExtra classifies a stored entity that has no counterpart in the expected state.
func (c *comparison) classifyExtra(e *entry) classify.Severity {
	f := e.d.Got
	c.classifyCount(e, Twice)
	switch {
	case e.incomplete:
		return c.classifyLeftover(e)
	case len(c.Expected.Remaining(f.Group))+len(c.BaselineState.Remaining(f.Group)) == 0:
		if e.Kind, e.isNew = Wrong, true; f.Final()[history.DeadField] != "" {
			e.Detail = deadLettered{f.Object}
		}
	case c.result.OriginalOf(f) != nil:
		count := countNew(c.FinalState, f.Group)
		if count > countNew(c.Expected, f.Group) && count <= countNew(c.BaselineState, f.Group) {
			e.Kind = Wrong // not a duplicate: the job was only partly done
		}
		if c.run.RunKind == Race && c.result.CopyOf(f) != nil {
			return c.severityOf(f, classify.Copy)
		}
		return c.severityOfEntity(f)
	}
	// Its content differs from that of the job's regular records, so it may be an error log.
	return c.ByRole(f, compare.Whole).Severity
}

// classifyLeftover classifies an entity that should have been removed, such as a job in a queue.
func (c *comparison) classifyLeftover(e *entry) classify.Severity {
	f := e.d.Got
	e.Kind, e.Money, e.Detail, e.Expectation = Stuck, false, stillQueued{f.Object}, c.expect(nil, f, compare.Whole)
	if !maps.Equal(f.Final(), f.States[0]) {
		e.Shape = Midway
	}
	if !c.IsResult(f, compare.Whole) {
		e.Detail = leaked{typeOf(f)}
	}
	return c.severityOfEntity(f)
}

// classifyField classifies a stored field with an unexpected final value.
func (c *comparison) classifyField(e *entry) classify.Severity {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	e.Money, e.Expectation = c.HoldsAmounts(want.Group, name) || c.IsAmountField(got, name), c.expect(want, got, name)
	if c.run.RunKind == Race && want.Added && c.isShared(want.Group, name, got.Final()[name]) {
		return c.classifyShared(e)
	}
	e.Detail = c.fieldDetail(want, got, name)
	c.findKindOfField(e)
	return c.severityOf(want, name)
}

// isShared reports whether several records have a value, such as invoice number 17, that is unique in the expected
// state.
func (c *comparison) isShared(group, name, value string) bool {
	if !history.HasDigit(value) || c.IsGenerated(group, name) {
		return false
	}
	return holders(c.FinalState, group, name, value) > 1 && holders(c.Expected, group, name, value) == 1
}

// classifyShared classifies a value that two records share although it should be unique.
func (c *comparison) classifyShared(e *entry) classify.Severity {
	got, name := e.d.Got, e.d.Field
	e.Shape, e.Detail = Shared, notUnique{typeOf(got), name, excerptOf(got.Final()[name])}
	e.Expectation = Expectation{Group: got.Group, With: compare.State{name: got.Final()[name]}, Count: 1}
	return min(c.severityOf(got, name), c.severityOfEntity(got))
}

// fieldDetail returns the evidence for a stored field that differs.
func (c *comparison) fieldDetail(want, got *compare.Entity, name string) Detail {
	wanted, value := want.Final()[name], got.Final()[name]
	detail := wrongValue{name: want.Name(name), got: excerptOf(value), want: excerptOf(c.LastValue(want, name))}
	switch {
	case c.ChangesWithoutJob(want, name): // the value is synthetic: it includes only the job's own increments
		return wrongDelta{job: c.Noun, name: detail.name, got: got.Delta(name), want: want.Delta(name)}
	case detail.got == detail.want && !isLong(value):
		return wrongRow{detail.name, detail.got}
	case !c.IsGenerated(want.Group, name) || value == "" || wanted == "":
		return detail
	case !want.Added && got.ChangeCount(name) == 0:
		return unchanged{detail.name}
	}
	_, isNumber := history.Number(wanted)
	detail.want, detail.isExample = excerptOf(wanted), history.DateOf(wanted).IsZero() && !isNumber
	return detail
}

// findKindOfField sets e.Kind according to whether the field overshot, kept an earlier value, or has an unexpected one.
func (c *comparison) findKindOfField(e *entry) {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	wanted, value := want.Final()[name], got.Final()[name]
	isState, isGenerated := c.IsState(want.Group, name), c.IsGenerated(want.Group, name)
	isEarlier := c.GoesThrough(want, got, name)
	hasGrown := got.ChangeCount(name) > want.ChangeCount(name) && len(value) > len(wanted)
	isLongerList := isGenerated && hasGrown && strings.Contains(value, ",")
	wantsNewWord := isState && compare.IsWord(wanted) && wanted != want.States[0][name]
	hasWanted := func(s compare.State) bool { return s[name] == wanted }
	isOverwritten := wantsNewWord && slices.ContainsFunc(got.States, hasWanted)
	isOfJob := c.IsJobSource(want.Group) || want.Added || len(want.States) > 2
	switch {
	case e.d.Overshoots() || isLongerList:
		e.Kind = Twice
	case c.run.isAboutOrder() || isOverwritten:
		e.incomplete = false
	case isEarlier && isState && isOfJob:
		e.Kind, e.incomplete = Stuck, true
		e.Detail = stuckValue{want.Name(name), excerptOf(c.LastValue(got, name))}
		if value != want.States[0][name] && (!isGenerated || got.ChangeCount(name) > 0) {
			e.Shape = Midway
		}
	case isEarlier:
		e.Kind = Lost
	default:
		_, isNumber := history.Number(wanted)
		isOtherText := !isGenerated || value == "" || wanted == ""
		e.isNew = isState || !isNumber && isOtherText
	}
}

// holders counts the entities of a group whose field name has the given final value.
func holders(e *compare.FinalState, group, name, value string) int {
	return len(Expectation{Group: group, With: compare.State{name: value}}.Matching(e.Groups[group]))
}

// classifyLink classifies a generated id that refers to the wrong entity, or that should be unique and is not.
func (c *comparison) classifyLink(e *entry) classify.Severity {
	got, other, name := e.d.Got, e.d.Link, e.d.Field
	switch e.Shape = Mismatched; {
	case other != got && other.Group == got.Group && other.Final()[name] == got.Final()[name]:
		return c.classifyShared(e)
	case got.Kind == compare.ReplyKind:
		e.Subject, e.Table = got.Last().To, ""
		e.Detail = idMismatch{"the response to " + got.Last().Label(), other.Name(compare.Whole)}
	default:
		e.Detail = idMismatch{got.Name(name), other.Name(compare.Whole)}
	}
	e.Expectation = c.expect(nil, got, name)
	return c.ByRole(got, name).Severity // the ids may be equal by coincidence in all fault-free runs
}

// classifyReply classifies a response status that contradicts the expected state.
func (c *comparison) classifyReply(e *entry) classify.Severity {
	want, got := e.d.Want, e.d.Got
	label, status := got.Last().Label(), got.Last().EffectiveStatus()
	e.Subject, e.Field, e.Table = got.Last().To, "", ""
	switch {
	case e.d.Field == compare.ErrorField:
		isServerError := func(op *history.Operation) bool { return op.Status >= http.StatusInternalServerError }
		failed := got.Copies[slices.IndexFunc(got.Copies, isServerError)]
		e.Shape = ConcurrencyError
		e.Detail = concurrencyError{label, failed.Status}
		return classify.External
	case want == nil:
		e.Topic, e.Detail = AboutCall, unexpectedRequest{label}
		return c.byAnswer(e)
	case c.ClientOutcome(got) == history.Refused && got.Group != want.Group:
		e.Kind, e.Shape = Lost, Refused
		e.Detail = wrongRoute{got: responseOf(got), want: responseOf(want)}
		return classify.External
	case c.ClientOutcome(got) == history.Refused:
		e.Kind, e.Shape = Lost, Refused
		e.Detail = rejectedButDone{responseOf(got)}
		return classify.External
	case c.ClientOutcome(want) == history.Refused && c.run.RunKind == Interleaving:
		e.Detail = missingRejection{want: response{label, want.Last().StatusText()}}
		return classify.External
	case c.ClientOutcome(want) == history.Refused && c.run.RunKind == Race:
		e.Kind = Twice
		e.Detail = missingRejection{want: response{label, want.Last().StatusText()}, sameJob: true}
		return classify.External
	}
	e.Name, e.Topic = fmt.Sprint(got.Object, ":", status), AboutStatus
	e.Detail = wrongStatus{request: label, got: status, want: want.Last().StatusText()}
	if want.Last().Status == 0 {
		e.Detail = wrongStatus{request: label, got: status}
	}
	return c.byAnswer(e)
}
