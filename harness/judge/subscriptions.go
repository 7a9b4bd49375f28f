package judge

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// This file words what the checks in core/subscriptions.go find.

func (b *Model) judgeSubscription(run TestRun, end core.Run) Judgement {
	switch all := run.History.Subscriptions(); {
	case run.Test == Billed:
		return b.tell(run, b.CheckBills(end), (*comparison).leadWithPlan)
	case run.Test == Ended:
		return b.tell(run, b.CheckEnded(end), (*comparison).leadWithPlan)
	case run.Test == Recovered:
		return b.tell(run, b.CheckRecovered(end), (*comparison).leadWithPlan)
	case len(all) <= len(b.Baseline.Subscriptions()):
		return Judgement{
			NotTested: "a customer who subscribes again, as the job starts no second subscription for the same ${n} (if it also signs up, make that a job before it)",
		}
	}
	return b.tell(run, b.CheckResubscribed(end), (*comparison).leadWithPlan)
}

// wordBill describes a charge that the service should not have made.
func (c *comparison) wordBill(e *entry) core.Role {
	bill := e.d.Got
	same := func(other *core.Fact, names ...string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return bill.Final()[name] != other.Final()[name] })
	}
	e.Subject, e.Call, e.Money, e.Topic, e.Expectation = bill.Group, bill.Call, true, AboutBill, c.counting(
		c.All,
		bill.Group,
		nil,
	)
	e.Expectation.Count--
	isCertain := len(
		core.Holding(c.Usual, bill.Final()["customer"]),
	)+len(
		core.Holding(c.Usual, bill.Final()["subscription"]),
	) == 0
	if e.d.Check == core.Equal {
		e.Kind, e.Text = Twice, bill.Call.Server+" bills one customer for two equal subscriptions"
		isCertain = slices.ContainsFunc(c.All, func(other *core.Fact) bool {
			return other.Group == bill.Group && core.IsBilledTwice(bill, other) && same(other, "prices", "metadata")
		})
	} else {
		e.Text = fmt.Sprintf(
			"%s goes on billing a customer whom the %s has removed from %s",
			bill.Call.Server,
			c.Noun,
			e.d.Want.Name(""),
		)
		if len(
			core.Holding(c.Usual, bill.Final()["customer"]),
		) == len(
			core.Holding(c.Idle, bill.Final()["customer"]),
		) &&
			!isCertain {
			e.Text = fmt.Sprintf(
				"%s goes on billing for a subscription that the %s has removed from %s",
				bill.Call.Server,
				c.Noun,
				e.d.Want.Name(""),
			)
		}
	}
	if isCertain {
		return core.Result
	}
	return c.Known.Of(e.d.Fact().Place, e.Name)
}

// wordPlan describes a value that stays although its subscription has ended, or that is gone although a new one goes on.
func (c *comparison) wordPlan(e *entry) core.Role {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	with := core.State{name: want.Final()[name]}
	if c.IsGenerated(want.Group, name) {
		with[name] = "*" + history.WithoutIDs(with[name])[:1] + "*"
	}
	if e.Expectation = c.counting(c.All, want.Group, with); e.d.Check == core.Ended {
		e.Topic, e.Text = AboutEnding, fmt.Sprintf(
			"the subscription has ended, but %s is still %s",
			want.Name(name),
			shown(c.last(want, name)),
		)
		e.Expectation.Count = max(0, e.Expectation.Count-1)
		return c.Known.Of(want.Place, e.Name)
	}
	value := got.Final()[name]
	e.Kind, e.Shape, e.Topic, e.Expectation.Count, e.Expectation.OrMore = Lost, Revoked, AboutPlan, 1, true
	if e.Text = fmt.Sprintf(
		"the new subscription is paid, but %s is %s",
		want.Name(name),
		shown(value),
	); got.Final() == nil {
		e.Text = fmt.Sprintf("the new subscription is paid, but its %s is removed", nounOf(want))
	}
	if e.d.Check == core.Recovered {
		e.Text = fmt.Sprintf("the renewal is paid in the end, but %s stays %s", want.Name(name), shown(value))
		return core.Result
	} else if value != "" && c.IsGenerated(want.Group, name) { // no saved test can say which date is right
		e.Expectation, e.Text = Expectation{}, fmt.Sprintf(
			"the new subscription is paid, but %s moves back",
			want.Name(name),
		)
	}
	// It is as before the first subscription, or has the status of the old one.
	if value == "" || value == want.States[0][name] && c.states[field{want.Group, name}] || value == "canceled" {
		return core.Result
	}
	return c.Known.Of(want.Place, e.Name)
}

// leadWithPlan lets the value stand for all that most likely gives the customer the plan: a word that the job has changed, or the
// status that Stripe has given it.
func (c *comparison) leadWithPlan() {
	slices.SortStableFunc(c.found, func(a, b entry) int {
		rank := func(e entry) int {
			f := e.d.Fact()
			value := f.Final()[e.Field]
			isStatus := value == "active" || value == "trialing"
			return slices.Index(
				[]bool{
					e.Topic == 0 && core.IsWord(value),
					e.Topic == 0,
					isStatus && !f.Added,
					c.states[field{f.Group, e.Field}],
					isStatus,
					core.IsWord(value),
					true,
				},
				true,
			)
		}
		return rank(a) - rank(b)
	})
	first := c.found[0].d
	c.subsume(func(e entry) bool { return e.d != first && e.d.Check == first.Check })
}
