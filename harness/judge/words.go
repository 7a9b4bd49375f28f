package judge

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// word returns the harm of a difference. It is a finding if its subject has a role, and otherwise a question.
func (c *comparison) word(d core.Difference) entry {
	f := d.Fact()
	e := entry{
		Harm{
			Kind:    Wrong,
			Subject: f.Group,
			Field:   d.Field,
			Call:    f.Call,
			Name:    d.Name(),
			Table:   tableOf(f),
			Summary: d.Summary(),
			Topic:   AboutValue,
		},
		d,
		d.Lacks,
		false,
	}
	var role core.Role
	switch {
	case f.Kind == core.ProgramKind:
		role, e.Table = core.Result, ""
		if e.Kind, e.Text = WontStart, "every later start fails with an error"; f.Final()[core.ValueField] == core.Hangs {
			e.Kind, e.Shape, e.Text = Stuck, Hangs, fmt.Sprintf("the %s hangs and never exits", f.Object)
		}
	case d.Check != "":
		role = c.wordCheck(&e)
	case d.Link != nil:
		role = c.wordLink(&e)
	case f.Kind == core.ReplyKind:
		role = c.wordReply(&e)
	case f.Call != nil:
		role = c.wordCall(&e)
	case d.Field == core.CountField:
		e.Kind, e.Subject, e.Field = map[bool]Kind{true: Twice, false: Lost}[d.IsHigher()], strings.TrimSuffix(
			f.Group,
			" "+f.ID,
		), f.ID
		e.Text, role = fmt.Sprintf(
			"%s changes %s times instead of %s",
			f.Object,
			d.Got.Final()[d.Field],
			f.Final()[d.Field],
		), c.Role(
			f,
			"",
		)
		if e.lacks, e.Expectation = e.Kind == Lost, c.counting(c.Allowed.All, e.Subject, nil); f.ID != "" {
			e.Expectation = c.expect(
				nil,
				firstOf(c.All, func(got *core.Fact) bool { return got.Group == e.Subject }),
				f.ID,
			)
		} else if f.Kind == history.RowEffect {
			e.Text = fmt.Sprintf("%s rows in %s instead of %s", d.Got.Final()[d.Field], f.Object, f.Final()[d.Field])
		}
	case d.Field != "":
		role = c.wordField(&e)
	case d.Got == nil:
		c.wordCount(&e, Lost)
		role = c.roleOfFact(f)
	case d.Want == nil:
		role = c.wordExtra(&e)
	case d.Got.Final() == nil:
		e.Kind, e.Text, role = Lost, fmt.Sprintf("1 %s is removed", nounOf(f)), c.roleOfFact(d.Got)
	case f.Added:
		e.Kind, e.Text, e.Expectation, role = Stuck, fmt.Sprintf(
			"1 %s is never removed",
			nounOf(f),
		), Expectation{
			Group: f.Group,
		}, c.Role(
			f,
			"",
		)
	default:
		e.Kind, e.Text, e.Expectation, role = Lost, fmt.Sprintf(
			"1 %s is not removed",
			nounOf(f),
		), c.expect(
			nil,
			d.Got,
			"",
		), c.roleOfFact(
			f,
		)
	}
	if role != "" {
		e.Topic = 0
	}
	return e
}

// wordCount describes a wrong number of facts in a store.
func (c *comparison) wordCount(e *entry, kind Kind) {
	f := e.d.Fact()
	wanted, got := countNew(c.Allowed, f.Group), countNew(c.End, f.Group)
	switch e.Text = fmt.Sprintf("%s instead of %d", tally(got, f), wanted); {
	case got == wanted || got < wanted && kind == Twice:
		e.Text = fmt.Sprintf("one %s is doubled, and another is missing", nounOf(f))
	case got == 0 && wanted == 1:
		e.Text = tally(0, f)
	case wanted == 0:
		e.Text = "it leaves " + tally(got, f)
	}
	e.Kind, e.Money, e.Expectation = kind, c.hasAmount(f), c.expect(f, nil, "")
}

// countNew counts the facts of a group that a run has added for good.
func countNew(e *core.End, group string) int {
	return len(
		filter(e.Lasting(group), func(f *core.Fact) bool { return f.Added && f.Final()[core.UndoneField] == "" }),
	)
}

// wordExtra describes a fact in a store for which the allowed end has no partner.
func (c *comparison) wordExtra(e *entry) core.Role {
	f := e.d.Got
	c.wordCount(e, Twice)
	switch allowed := len(c.Allowed.Lasting(f.Group)); {
	case e.lacks:
		return c.wordLeftover(e)
	case allowed+len(c.Usual.Lasting(f.Group)) == 0:
		if e.Kind, e.isNew = Wrong, true; f.Final()[history.DeadField] != "" {
			e.Text = "its message is dead, in " + f.Object
		}
	case c.result.OriginalOf(f) != nil:
		if count := countNew(
			c.End,
			f.Group,
		); count > countNew(c.Allowed, f.Group) &&
			count <= countNew(c.Usual, f.Group) {
			e.Kind = Wrong // it is left over from half a job
		}
		// The program takes care to add it only once: two jobs in turn do.
		isOnce := c.run.Test == Race && allowed == len(c.Usual.Lasting(f.Group)) && c.result.CopyOf(f) != nil
		return cmp.Or(c.roleOfFact(f), map[bool]core.Role{true: core.Result}[isOnce])
	}
	return c.givenToFact(f) // it says something else than the job's facts do, as a line about an error would
}

// wordLeftover describes a fact that the allowed end removes, such as a job in a queue.
func (c *comparison) wordLeftover(e *entry) core.Role {
	f, role := e.d.Got, c.givenToFact(e.d.Got)
	e.Kind, e.Money, e.Text, e.Expectation = Stuck, false, "the job stays in "+f.Object, c.expect(nil, f, "")
	if !maps.Equal(f.Final(), f.States[0]) {
		e.Shape = Midway
	}
	if role == "" && !c.own[f.Group] && f.Kind != history.MessageEffect {
		e.Text = fmt.Sprintf("1 %s is never removed", nounOf(f))
		return ""
	}
	return core.Result
}

// wordField describes a field in a store that ends with another value.
//
//nolint:gocyclo // split it when you change it
func (c *comparison) wordField(e *entry) core.Role {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	wanted, value, isGenerated := want.Final()[name], got.Final()[name], c.IsGenerated(want.Group, name)
	e.Text = fmt.Sprintf("%s is %s instead of %s", want.Name(name), shown(value), shown(c.last(want, name)))
	e.Money, e.Expectation = c.HoldsAmounts(want.Group, name) || c.isAmountField(got, name), c.expect(want, got, name)
	role, isState, passed := c.roleOfField(
		want,
		got,
		name,
	), c.states[field{want.Group, name}], c.GoesThrough(
		want,
		got,
		name,
	)
	_, isNumber := core.Number(wanted)
	isDate := !core.DateOf(wanted).IsZero()
	switch {
	case c.IsBackground(want, name): // its value is not the real one, but has only the job's steps
		e.Text = fmt.Sprintf(
			"the %s moves %s by %.10g instead of %.10g",
			c.Noun,
			want.Name(name),
			got.Distance(name),
			want.Distance(name),
		)
	case isGenerated && value != "" && wanted != "":
		if e.Text = fmt.Sprintf(
			"%s is %s instead of %s",
			want.Name(name),
			shown(value),
			shown(wanted),
		); !want.Added &&
			got.Moves(name) == 0 {
			e.Text = want.Name(name) + " stays as it was"
		} else if !isDate &&
			!isNumber {
			e.Text = fmt.Sprintf("%s is %s instead of a text like %s", want.Name(name), shown(value), shown(wanted))
		}
	case c.run.Test == Race && want.Added && history.HasDigit(value) && holders(c.End, want.Group, name, value) > 1 && holders(c.Allowed, want.Group, name, value) == 1:
		e.Shape, e.Text = Shared, fmt.Sprintf("%s have the same %s, %s", tally(2, got), name, shown(value))
		e.Expectation = Expectation{Group: got.Group, With: core.State{name: value}, Count: 1}
		return cmp.Or(c.Role(got, name), c.roleOfFact(got))
	}
	// In the job's own row, a date may be that of the next attempt.
	if isDate && (c.MovesByStep(want.Group, name) || !isGenerated && want.Moves(name) > 0) && !c.own[want.Group] &&
		got.Moves(name) != want.Moves(name) {
		role = cmp.Or(role, core.Result)
	}
	switch {
	case e.d.IsBeyond() || isGenerated && got.Moves(name) > want.Moves(name) && len(value) > len(wanted) && strings.Contains(value, ","):
		e.Kind = Twice
	case c.run.isAboutOrder() || isState && core.IsWord(wanted) && wanted != want.States[0][name] && slices.ContainsFunc(got.States, func(s core.State) bool { return s[name] == wanted }):
		e.lacks = false // a state that was reached, and then overwritten, has not stayed behind
	case passed && isState && (c.own[want.Group] || want.Added || len(want.States) > 2):
		e.Kind, e.lacks, e.Text = Stuck, true, fmt.Sprintf("%s stays %s", want.Name(name), shown(c.last(got, name)))
		if value != want.States[0][name] && (!isGenerated || got.Moves(name) > 0) {
			e.Shape = Midway
		}
	case passed:
		e.Kind = Lost
	default:
		e.isNew = !isNumber && (!isGenerated || value == "" || wanted == "") || isState
	}
	// The job's state is a result if it is not reached, or is another word. A number may be a count beside the state.
	if isState && (passed || core.IsWord(value) && !isGenerated) {
		return cmp.Or(role, core.Result)
	}
	return role
}

// holders counts the facts of a group that end with a value.
func holders(e *core.End, group, name, value string) int {
	return len(Expectation{Group: group, With: core.State{name: value}}.Matching(e.Groups[group]))
}

// wordLink describes a generated value that refers to the wrong thing, or that two facts share although each should have its own.
func (c *comparison) wordLink(e *entry) core.Role {
	got, other, name := e.d.Got, e.d.Link, e.d.Field
	role := c.Role(got, name)
	switch e.Shape = Mismatched; {
	case other != got && other.Group == got.Group && other.Final()[name] == got.Final()[name]:
		e.Shape, e.Text = Shared, fmt.Sprintf("%s have the same %s, %s", tally(2, got), name, shown(got.Final()[name]))
		e.Expectation = Expectation{Group: got.Group, With: core.State{name: got.Final()[name]}, Count: 1}
		return cmp.Or(role, c.roleOfFact(got))
	case got.Kind == core.ReplyKind:
		e.Subject, e.Table, e.Text = got.Last().To, "", fmt.Sprintf(
			"the reply to %s names another %s than the run has left",
			got.Last().Label(),
			nounOf(other),
		)
	case other.Kind == core.ReplyKind:
		e.Text = fmt.Sprintf("%s is not that of the reply to %s", got.Name(name), other.Last().Label())
	case other.Call != nil:
		e.Text = fmt.Sprintf("%s is not that of the %s at %s", got.Name(name), nounOf(other), other.Call.Server)
	default:
		e.Text = fmt.Sprintf("%s is not that of the %s", got.Name(name), nounOf(other))
	}
	e.Expectation = c.expect(nil, got, name)
	return role
}

// wordReply describes a reply that the allowed end contradicts.
func (c *comparison) wordReply(e *entry) core.Role {
	want, got := e.d.Want, e.d.Got
	label, status := got.Last().Label(), got.Last().Meaning()
	e.Subject, e.Field, e.Table = got.Last().To, "", ""
	switch {
	case e.d.Field == core.ErrorField:
		failed := got.Copies[slices.IndexFunc(got.Copies, func(op *history.Operation) bool { return op.Status >= http.StatusInternalServerError })]
		e.Shape, e.Text = Rival, fmt.Sprintf(
			"%s gets %d, only because another request runs beside it",
			label,
			failed.Status,
		)
		return core.Result
	case want == nil:
		e.Topic, e.Text = AboutCall, "only after a fault, the client sends "+label
		return c.Known.Of("", e.Name)
	case c.Told(got) == history.Refused && got.Group != want.Group:
		e.Kind, e.Shape, e.Text = Lost, Refused, fmt.Sprintf(
			"%s gets %s, where %s should get %s",
			label,
			got.Last().StatusText(),
			want.Last().Label(),
			want.Last().StatusText(),
		)
		return core.Result
	case c.Told(got) == history.Refused:
		e.Kind, e.Shape, e.Text = Lost, Refused, fmt.Sprintf(
			"the client is told %s, but %s is done",
			got.Last().StatusText(),
			label,
		)
		return core.Result
	case c.Told(want) == history.Refused && c.run.Test == Meeting:
		e.Text = fmt.Sprintf("both succeed; one after the other, %s is told %s", label, want.Last().StatusText())
		return core.Result
	case c.Told(want) == history.Refused && c.run.Test == Race:
		e.Kind, e.Text = Twice, fmt.Sprintf(
			"both clients succeed with %s; one after the other, one is told %s",
			label,
			want.Last().StatusText(),
		)
		return core.Result
	}
	e.Name, e.Topic, e.Text = fmt.Sprint(
		got.Object,
		":",
		status,
	), AboutStatus, fmt.Sprintf(
		"%s gets %d instead of %s",
		label,
		status,
		want.Last().StatusText(),
	)
	if want.Last().Status == 0 {
		e.Text = fmt.Sprintf("%s gets %d, although it has no effect", label, status)
	}
	return c.Known.Of("", e.Name)
}

// last returns the last value of a field for a message. A generated one is only "set".
func (b *Model) last(f *core.Fact, name string) string {
	if value := f.Final()[name]; value == "" || !b.IsGenerated(f.Group, name) {
		return value
	}
	return "set"
}

// judgeLedgers looks at tables whose rows may be entries of accounts. If their sums are right, it asks whether only those matter.
func (c *comparison) judgeLedgers() {
	for i := range c.found {
		e, f := &c.found[i], cmp.Or(c.found[i].d.Got, c.found[i].d.Want)
		if !f.Added || f.Kind != history.RowEffect || e.d.Link != nil || e.Follows {
			continue
		}
		column := c.SummedIn(f)
		if want, sum := c.SumOf(c.Allowed, f, column), c.SumOf(c.End, f, column); column != "" && want != sum {
			c.wordSum(e, f, column, want, sum)
		}
		for _, amount := range filter(keysOf(f.Final()), func(name string) bool {
			return name == column || column == "" && c.Role(f, name) == "" && !c.IsGenerated(f.Group, name) && f.Final()[name] != f.ID
		}) {
			if implies, isLedger := c.readAsLedger(
				c.Allowed.Lasting(f.Group),
				c.Lasting(f.Group),
				amount,
			); isLedger &&
				(column == "" || len(implies[1]) > 0) {
				c.subsume(func(other entry) bool { return other.Subject == f.Group })
				e.Kind, e.Field, e.Name, e.Topic, e.Implies, e.Follows, e.lacks, e.isNew = Wrong, amount, f.Name(
					amount,
				), AboutSum, implies, false, false, false
				e.Text = fmt.Sprintf("%s has other rows, but %s adds up to the same", f.Name(""), amount)
				for _, name := range keysOf(implies[1]) {
					e.Text += ", if " + name + " names no account"
					if column != "" {
						e.Implies[0][name] = core.Result
					}
				}
				break
			}
		}
	}
}

// wordSum describes the account of a row, which has the wrong sum.
func (c *comparison) wordSum(e *entry, f *core.Fact, column string, want, got float64) {
	account := c.wholeFields(f)
	maps.DeleteFunc(account, func(name, value string) bool { return name == column || value == f.ID })
	e.Kind, e.Field, e.Name, e.Topic, e.Money, e.lacks = Wrong, column, f.Name(column), 0, true, got == 0
	e.Text = fmt.Sprintf("%s adds up to %.10g instead of %.10g", f.Name(column), got, want)
	for i, name := range keysOf(account) {
		e.Text += map[bool]string{true: ", for ", false: ", "}[i == 0] + name + " " + shown(account[name])
	}
	if got == 0 {
		e.Kind = Lost
	} else if want*(got-want) > 0 {
		e.Kind = Twice
	}
	e.Expectation = Expectation{Group: f.Group, With: account, Summed: column}
	e.Expectation.Sum = e.Expectation.SumOf(c.Allowed.All)
}

// readAsLedger reports whether two lists of rows have the same sum in a column, and a reversal or a running balance. It returns the
// roles for each answer: the columns that name no account must be ignored if only sums matter.
func (c *comparison) readAsLedger(wanted, got []*core.Fact, amount string) (implies [2]core.Roles, isLedger bool) {
	// ends counts where entries begin and end in a column. For a running balance, all but the first and the last cancel out.
	ends := func(facts []*core.Fact, name string, sign float64) map[string]int {
		open := map[string]int{}
		for _, f := range facts {
			open[core.NumberText(f.Distance(name))]++
			open[core.NumberText(f.Distance(name)+sign*f.Distance(amount))]--
		}
		maps.DeleteFunc(open, func(_ string, count int) bool { return count == 0 })
		return open
	}
	total := func(facts []*core.Fact) string { return Expectation{Group: got[0].Group, Summed: amount}.SumOf(facts) }
	if len(got) == 0 || total(wanted) != total(got) || total(c.Usual.All) == "0" {
		return implies, false
	}
	implies, known := [2]core.Roles{{}, {}}, slices.Concat(wanted, c.Usual.Groups[got[0].Group])
	isLedger = slices.ContainsFunc(got, func(f *core.Fact) bool {
		return f.Distance(amount) != 0 && c.result.CopyOf(f) == nil &&
			slices.ContainsFunc(
				got,
				func(other *core.Fact) bool { return other.Distance(amount) == -f.Distance(amount) },
			)
	})
	for _, f := range got {
		for _, name := range filter(keysOf(f.Final()), func(name string) bool { return name != amount && c.Declared(f, name) == "" }) {
			_, isNumber := core.Number(f.Final()[name])
			isNew := !slices.ContainsFunc(known, func(like *core.Fact) bool { return c.Alike(like, f, name) })
			if isNumber && !c.IsGenerated(f.Group, name) && f.Final()[name] != f.ID && len(got) > 1 &&
				len(ends(got, name, 1)) > 0 &&
				slices.ContainsFunc([]float64{-1, 1}, func(sign float64) bool {
					return len(ends(got, name, sign)) == 2 &&
						maps.Equal(ends(wanted, name, sign), ends(got, name, sign))
				}) {
				implies[0][f.Name(name)], implies[1][f.Name(name)], isLedger = core.Result, core.Ignore, true
			} else if isNew &&
				isNumber { // it may be the id of another account
				return implies, false
			} else if isNew {
				implies[1][f.Name(name)] = core.Ignore
			}
		}
	}
	return implies, isLedger
}
