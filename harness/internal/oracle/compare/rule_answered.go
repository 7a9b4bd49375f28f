package compare

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
)

var answered = Rule{
	Name: "answered",
	Text: "A difference is tolerated if you answered a question about that specific aspect with \"no\". The " +
		"answer covers no other kind of difference.",
	Example: "With `sentry.event:extra: ignore`, an alert that is sent only after a fault passes. A duplicate of " +
		"one of the job's regular calls does not.",
	Broken:    "rules/alert-allowed-and-call-repeated",
	tolerates: (*Comparison).isAnswered,
}

func (c *Comparison) isAnswered(d Difference) bool {
	f := d.Entity()
	isHarmless := func(name string) bool { return c.Known.Of(f.Place, name) == Ignore }
	isInstead := func(other Difference) bool {
		missing, extra := cmp.Or(d.Want, other.Want), cmp.Or(d.Got, other.Got)
		areWhole := d.Field == Whole && other.Field == Whole
		if !areWhole || missing == nil || extra == nil {
			return false
		}
		return isHarmless(extra.Name(Whole) + ":instead-of-" + missing.Name(Whole))
	}
	isUnreached := func(other Difference) bool { // the buyer never reached the payment page
		lacksPayment := other.Got == nil && other.Want.Call != nil && other.Want.Call.Call.ByBuyer
		return lacksPayment && isHarmless(other.Name()+":unreached") && c.isExplainedBy(other.Want, d)
	}
	mayNeedBuyer := (d.Incomplete || f.Kind == ReplyKind) && d.Check == "" && d.Stored == nil
	isFurtherReply := d.Want == nil && f.Kind == ReplyKind
	switch {
	case mayNeedBuyer && slices.ContainsFunc(c.Differences, isUnreached):
		return true
	case d.InResponse:
		return d.Stored == nil && isHarmless(d.Name())
	case d.Check == Ended:
		// Suppose that users.plan and users.status are both unchanged after the subscription ended. If the user
		// answered for one of them that the program always queries Stripe, that covers the other too.
		return slices.ContainsFunc(c.Differences, func(other Difference) bool {
			return c.Known.Of(other.Entity().Place, other.Name()) == Ignore
		})
	case d.Check == batch: // a call with the first job's key or input can't serve the second job
		return isHarmless(d.Name()) && !c.IsOnlyForFirst(d.Want)
	case d.Check != "" || f.Final()[ReplayField] != "" || isFurtherReply:
		return isHarmless(d.Name())
	}
	isNewCall := d.Want == nil && f.Call != nil && c.OriginalOf(f) == nil
	return isNewCall && isHarmless(d.Name()+":extra") || slices.ContainsFunc(c.Differences, isInstead)
}

// isExplainedBy reports whether d can be a consequence of the buyer never making payment.
func (c *Comparison) isExplainedBy(payment *Entity, d Difference) bool {
	f := d.Entity()
	if f.Call != nil && !f.Call.Call.ByBuyer && slices.Contains(c.Known.Charging, f.Group) {
		// A charge by the program depends on the buyer's payment only if it captures it, or is triggered by it.
		isCompletion := history.WithoutIDs(f.Call.Object) != f.Call.Object
		hasOwnRequest := slices.ContainsFunc(c.Expected.Replies, func(request *Entity) bool {
			return !request.IsRead() && history.IsServing(f.Call, request.Last())
		})
		return f.Call.ID > payment.Call.ID && (isCompletion || !hasOwnRequest)
	}
	saved := c.Expected.commitOfField(f, Whole)
	return saved != nil && saved.ID > payment.Call.ID || !c.isPartialWrite(d)
}

// isPartialWrite reports whether d is a missing row, although another row exists that the baseline inserts before the
// same request or call. An example is a sign-up that inserts the user but not the team. A later missing payment can't
// explain that.
func (c *Comparison) isPartialWrite(d Difference) bool {
	commits := c.Baseline.Commits()
	next := func(f *Entity) int { // the index of the first request or call after f was inserted
		isNewRow := f != nil && f.Added && f.Kind == history.RowEffect
		if !isNewRow || len(f.Transactions) == 0 {
			return -1
		}
		saved := commits.Of(f.Place, f.Transactions[0]).Operation
		return slices.IndexFunc(c.Baseline.Operations, func(op *history.Operation) bool {
			isCallOrRequest := op.Call != nil || op.Sending > 0
			return saved != nil && op.ID > saved.ID && isCallOrRequest
		})
	}
	end := next(d.Want)
	isSavedWithIt := func(f *Entity) bool {
		isMissing := func(other Difference) bool { return other.Want == f && other.Got == nil }
		return next(f) == end && !slices.ContainsFunc(c.Differences, isMissing)
	}
	return d.Got == nil && end >= 0 && slices.ContainsFunc(c.Expected.All, isSavedWithIt)
}

// OriginalOf returns the entity that got duplicates: one in the expected state or the baseline that differs at most in
// numbers and ids. It returns nil if there is none.
func (c *Comparison) OriginalOf(got *Entity) *Entity {
	differsOnlyInNumbers := func(want *Entity) bool {
		return every(c.Differing(withoutFlags(want), withoutFlags(got)), func(name string) bool {
			return history.WithoutIDs(want.Final()[name]) == history.WithoutIDs(got.Final()[name])
		})
	}
	known := slices.Concat(c.Expected.Remaining(got.Group), c.BaselineState.Remaining(got.Group))
	return cmp.Or(c.CopyOf(got), first(known, differsOnlyInNumbers))
}

// IsOnlyForFirst reports whether the first job's effect f can't also serve the second job of a two-job run. Either the
// second job reused its idempotency key, or f is unchanged and contains the first job's input.
func (c *Comparison) IsOnlyForFirst(f *Entity) bool {
	reusesKey := func(op *history.Operation) bool { return op.Call.Replayed && !op.Call.SetsSame || op.Call.Conflict }
	if slices.ContainsFunc(c.History.Calls(f.Group), reusesKey) {
		return true
	}
	isUnchanged := func(got *Entity) bool { return c.Equal(withoutFlags(f), withoutFlags(got)) }
	return c.NamesFirstJob(f) && slices.ContainsFunc(c.Groups[f.Group], isUnchanged)
}
