package core

import (
	"cmp"
	"slices"

	"lostreply/harness/history"
)

var answered = Rule{
	Name:    "answered",
	Text:    "A difference that you have called harmless in the answer to a question may occur. Each answer covers only its own kind of difference.",
	Example: "With `sentry.event:extra: ignore`, an alert that only a fault causes passes. A second copy of the job's own call does not.",
	Broken:  "rules/alert-allowed-and-call-repeated",
	excuses: func(c *Comparison, d Difference) bool {
		f := d.Fact()
		says := func(name string) bool { return c.Known.Of(f.Place, name) == Ignore }
		isInstead := func(other Difference) bool {
			missing, extra := cmp.Or(d.Want, other.Want), cmp.Or(d.Got, other.Got)
			return d.Field+other.Field == "" && missing != nil && extra != nil &&
				says(extra.Name("")+":instead-of-"+missing.Name(""))
		}
		isUnreached := func(other Difference) bool { // the buyer never got to the payment page
			return other.Got == nil && other.Want.Call != nil && other.Want.Call.Call.ByBuyer &&
				says(other.Name()+":unreached")
		}
		switch {
		case (d.Lacks || f.Kind == ReplyKind) && d.Check == "" && slices.ContainsFunc(c.Differences, isUnreached) && !c.IsHalfSaved(d):
			return true
		case d.Check == Ended: // a program that asks the service each time goes by none of its values
			return slices.ContainsFunc(
				c.Differences,
				func(other Difference) bool { return c.Known.Of(other.Fact().Place, other.Name()) == Ignore },
			)
		case d.Check == Batch: // a call that has the first job's key or marks can't serve the second
			return says(d.Name()) && !c.IsOnlyForFirst(d.Want) || f.Call == nil && says(f.Name(""))
		case d.Check != "" || f.Final()[ReplayField] != "" || d.Want == nil && f.Kind == ReplyKind:
			return says(d.Name())
		}
		return d.Want == nil && f.Call != nil && c.OriginalOf(f) == nil && says(d.Name()+":extra") ||
			slices.ContainsFunc(c.Differences, isInstead)
	},
}

// IsHalfSaved reports whether a row is missing, although another is there that the baseline adds before the same request or call. A sign-up
// that saves the user and not the team is such a half. That the buyer has not paid afterwards does not explain it.
func (c *Comparison) IsHalfSaved(d Difference) bool {
	commits := c.Baseline.Commits()
	next := func(f *Fact) int { // the index of the first request or call after it
		if f == nil || !f.Added || f.Kind != history.RowEffect || len(f.Transactions) == 0 {
			return -1
		}
		saved := commits.Of(f.Place, f.Transactions[0]).Operation
		return slices.IndexFunc(c.Baseline.Operations, func(op *history.Operation) bool {
			return saved != nil && op.ID > saved.ID && (op.Call != nil || op.Sending > 0)
		})
	}
	end := next(d.Want)
	return d.Got == nil && end >= 0 && slices.ContainsFunc(c.Allowed.All, func(f *Fact) bool {
		return next(f) == end &&
			!slices.ContainsFunc(
				c.Differences,
				func(other Difference) bool { return other.Want == f && other.Got == nil },
			)
	})
}

// OriginalOf returns the fact of the allowed end or the baseline from which a further one differs at most in numbers, or nil.
func (c *Comparison) OriginalOf(got *Fact) *Fact {
	return cmp.Or(
		c.CopyOf(got),
		first(slices.Concat(c.Allowed.Lasting(got.Group), c.Usual.Lasting(got.Group)), func(want *Fact) bool {
			return !slices.ContainsFunc(c.Differing(bare(want), bare(got)), func(name string) bool {
				return history.WithoutIDs(want.Final()[name]) != history.WithoutIDs(got.Final()[name])
			})
		}),
	)
}

// IsOnlyForFirst reports whether a run with two jobs shows that a fact of the first one does not serve the second.
func (c *Comparison) IsOnlyForFirst(f *Fact) bool {
	return slices.ContainsFunc(
		c.History.Calls(f.Group),
		func(op *history.Operation) bool { return op.Call.Replayed && !op.Call.SetsSame || op.Call.Conflict },
	) ||
		c.IsMarked(f) &&
			slices.ContainsFunc(c.Groups[f.Group], func(got *Fact) bool { return c.Equal(bare(f), bare(got)) })
}
