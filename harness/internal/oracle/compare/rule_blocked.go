package compare

import (
	"slices"
	"strings"

	"lostreply/harness/history"
)

// Blocked is the name of the rule that tolerates missing work if the fault makes the job impossible to finish.
const Blocked = "blocked"

var blocked = Rule{
	Name: Blocked,
	Text: "If the fault makes it impossible for even a correct program to finish the job, work may be missing, " +
		"but nothing may be duplicated. This applies while a service replays a cached error for the job's " +
		"idempotency key, when a late retry has expired, when your program rejects a request that arrives out " +
		"of order, and in runs on the real clock. If a buyer gets an error before the payment page, or is " +
		"delayed until the page has expired, the job may end as if the buyer never paid, " +
		"and may lack the session's id and later calls on that session.",
	Example: "Stripe charges the card, but responds with 500 to that call and to every retry. The order may stay " +
		"`paying`. It must not be marked as failed or as done.",
	Broken: "verdict/done-despite-stored-error",
	tolerates: func(c *Comparison, d Difference) bool {
		isRefusal := d.Field == StatusField && c.ClientOutcome(d.Got) == history.Refused
		switch c.Obstacle {
		case "":
			return c.History.RealTime && d.Incomplete && c.isWaiting()
		case StoredError: // a program may schedule a retry, or exit with the error each time
			isUnfinished := d.Incomplete || c.notesAttempt(d) || d.Entity().Final()[ValueField] == fails
			return d.Field != UndoneField && isUnfinished && (c.isWaiting() || c.keepsTrying())
		case Abandoned:
			return slices.ContainsFunc(c.Expected.All, func(f *Entity) bool {
				return f.Call != nil && (d.OnlyLacksReplyOf(f) || d.lacksCallAbout(f))
			})
		case Overtaken:
			return d.Want != nil && (d.Field == Whole || !d.Overshoots())
		}
		return d.Incomplete || isRefusal
	},
}

// Obstacle is a reason why even a correct program can't finish a job. The Blocked rule then applies.
type Obstacle string

// The obstacles.
const (
	StoredError  Obstacle = "stored error" // a service replays a cached error for the job's idempotency key
	ExpiredRetry Obstacle = "old copy"     // a late retry is rejected as expired, even without a fault
	Overtaken    Obstacle = "overtaken"    // a request is rejected because a later one arrived first
	// Abandoned means that the buyer gave up before the payment page. The run is compared with one in which the buyer
	// never pays.
	Abandoned Obstacle = "abandoned"
)

// notesAttempt reports whether d may be mere bookkeeping for a failed attempt: a row in an otherwise untouched table, a
// text such as last_error, or a generated value such as the next retry time.
func (c *Comparison) notesAttempt(d Difference) bool {
	isSaved := d.Got != nil && d.Got.Call == nil && d.Got.Kind != ReplyKind
	if !isSaved || c.Role(d.Got, d.Field) == Result {
		return false
	}
	if d.Field == Whole {
		return len(c.Expected.Groups[d.Got.Group]) == 0 && d.Got.Final()[history.DeadField] == ""
	}
	isUnusedText := d.Want.ChangeCount(d.Field) == 0 && !history.IsNumber(d.Want.Final()[d.Field])
	return isUnusedText || c.IsGenerated(d.Got.Group, d.Field) && !d.Overshoots()
}

// lacksCallAbout reports whether d is a missing call on the object that maker created, such as /sessions/cs_1/expire.
func (d Difference) lacksCallAbout(maker *Entity) bool {
	if d.Got != nil || d.Want.Call == nil || d.Want == maker {
		return false
	}
	namesIt := maker.ID != "" && strings.Contains(d.Want.Final()[PathField]+"/", "/"+maker.ID+"/")
	return d.Want.Place == maker.Place && namesIt
}

// isWaiting reports whether the job is visibly unfinished: for example, the order is still `paying` instead of `paid`,
// or the job is still queued.
//
// It also returns true for a job that never records its progress in a state, a newly filled field or a queue, since
// nothing then claims that the job is done.
func (c *Comparison) isWaiting() bool {
	shows := func(f *Entity, name string) bool { return IsWord(f.Final()[name]) || f.States[0][name] == "" }
	showsProgress := func(f *Entity) bool {
		return f.IsTransient() || slices.ContainsFunc(f.Changed(), func(name string) bool { return shows(f, name) })
	}
	showsWaiting := func(d Difference) bool {
		switch {
		case !d.Incomplete || d.Entity().Call != nil:
			return false
		case d.Want == nil: // the job is still queued
			return true
		case d.Got == nil:
			return showsProgress(d.Want)
		}
		return d.Field != Whole && shows(d.Want, d.Field)
	}
	return !slices.ContainsFunc(c.OfJob(c.Expected), showsProgress) || slices.ContainsFunc(c.Differences, showsWaiting)
}

// keepsTrying reports whether the program still retries a failing call after 12 hours of virtual time.
func (c *Comparison) keepsTrying() bool {
	return c.History.Any(func(op *history.Operation) bool {
		return op.Call != nil && op.Call.Refusal != "" && op.Request.Time > day/2
	})
}
