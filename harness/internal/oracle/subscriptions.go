package oracle

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// This file classifies the results of the checks in compare/subscriptions.go.

func (b *Model) judgeSubscription(run JudgedRun, end compare.Run) Judgement {
	switch all := run.History.Subscriptions(); {
	case run.RunKind == Billed:
		return b.judgementOf(run, b.CheckBills(end), (*comparison).leadWithPlan)
	case run.RunKind == Ended:
		return b.judgementOf(run, b.CheckEnded(end), (*comparison).leadWithPlan)
	case run.RunKind == Recovered:
		punctual := b.finalStateOf(CalibrationRun{Punctual: true})
		if !hasResult(punctual.History) {
			return Judgement{Inconclusive: noCalibration}
		}
		return b.judgementOf(run, b.CheckRecovered(end, punctual), (*comparison).leadWithPlan)
	case len(all) <= len(b.Baseline.Subscriptions()):
		return Judgement{
			NotTested: "a customer who subscribes again, as the job starts no second subscription for the same " +
				"${n} (if it also signs up, make that a job before it)",
		}
	}
	return b.judgementOf(run, b.CheckResubscribed(end), (*comparison).leadWithPlan)
}

// classifyBill classifies a recurring charge that the service should not have made.
func (c *comparison) classifyBill(e *entry) classify.Severity {
	bill := e.d.Got
	e.Subject, e.Call, e.Money, e.Topic = bill.Group, bill.Call, true, AboutBill
	e.Expectation = c.counting(c.All, bill.Group, nil)
	e.Expectation.Count--
	content := bill.Call.Call.Bill()
	isForgotten := func(id string) bool { return len(compare.Holding(c.BaselineState, id)) == 0 }
	isCertain := isForgotten(content.Customer) && isForgotten(content.Subscription)
	e.Detail = orphanedBill{server: bill.Call.Server, job: c.Noun, table: e.d.Entity().Name(compare.Whole)}
	if e.d.Check == compare.Equal {
		e.Kind, e.Detail = Twice, doubleSubscription{bill.Call.Server}
		isCertain = c.History.Any(func(op *history.Operation) bool {
			if op.Call == nil || op == bill.Call {
				return false
			}
			other := op.Call.Bill()
			return content.Duplicates(other) && content.Prices == other.Prices && content.Metadata == other.Metadata
		})
	}
	if isCertain || c.byAnswer(e) < classify.Unknown {
		return classify.Money
	}
	return classify.Unknown
}

// classifyKeptPlan classifies a value that is unchanged although the subscription has ended.
func (c *comparison) classifyKeptPlan(e *entry) classify.Severity {
	want, name := e.d.Want, e.d.Field
	e.Topic, e.Expectation = AboutEnding, c.countingPlans(want, name)
	e.Expectation.Count = max(0, e.Expectation.Count-1)
	value := excerptOf(c.LastValue(want, name))
	e.Detail = keptPlan{want.Name(name), value}
	return c.byAnswer(e)
}

// countingPlans returns an assertion on how many of the run's records have the same value as like in the named field,
// such as "1 row of users has plan pro". A generated value is matched by a wildcard pattern.
func (c *comparison) countingPlans(like *compare.Entity, name string) Expectation {
	value := like.Final()[name]
	if c.IsGenerated(like.Group, name) && value != "" {
		value = "*" + history.WithoutIDs(value)[:1] + "*"
	}
	return c.counting(c.All, like.Group, compare.State{name: value})
}

// classifyLostPlan classifies an entitlement that a customer lost despite paying for a renewal or a new subscription.
func (c *comparison) classifyLostPlan(e *entry) classify.Severity {
	want, got, name := e.d.Want, e.d.Got, e.d.Field
	isRenewal := e.d.Check == compare.Recovered
	e.Kind, e.Shape, e.Topic, e.Expectation = Lost, Revoked, AboutPlan, c.countingPlans(want, name)
	e.Expectation.Count, e.Expectation.OrMore = 1, true
	switch {
	case got == nil:
		e.Detail, e.Expectation = missingEffect{typeOf(want)}, c.counting(c.Expected.All, want.Group, nil)
	case got.Final() == nil:
		e.Detail = removed{typeOf(want)}
	case got.Final()[name] != "" && c.IsGenerated(want.Group, name): // a scenario can't assert a generated date
		e.Detail, e.Expectation = fallsBehind{want.Name(name)}, Expectation{}
	case isRenewal:
		e.Detail = stuckValue(valueOf(got, name))
	default:
		e.Detail = valueOf(got, name)
	}
	e.Detail = lostPlan{isRenewal, e.Detail}
	// A value that the subscribing job never wrote may only record the failed payment.
	isGranted := slices.ContainsFunc(c.BaselineState.Own(), func(f *compare.Entity) bool {
		isAddedWithIt := f.Added && (name == compare.Whole || f.Final()[name] != "")
		return f.Group == want.Group && (isAddedWithIt || f.ChangeCount(name) > 0)
	})
	if isGranted {
		return min(c.severityOf(want, name), c.byAnswer(e))
	}
	return c.byAnswer(e)
}

// leadWithPlan reduces the anomalies of one subscription check to the field that most likely grants the customer's paid
// plan, such as a status of "active". The others are marked as its consequences.
func (c *comparison) leadWithPlan() {
	slices.SortStableFunc(c.found, func(a, b entry) int {
		rank := func(e entry) int {
			f := e.d.Entity()
			value := f.Final()[e.Field]
			switch {
			case !e.IsQuestion() && compare.IsWord(value):
				return 0
			case !e.IsQuestion():
				return 1
			case c.IsState(f.Group, e.Field):
				return 2
			case compare.IsWord(value):
				return 3
			}
			return 4
		}
		return rank(a) - rank(b)
	})
	first := c.found[0].d
	c.subsume(func(e entry) bool { return e.d != first && e.d.Check == first.Check })
}
