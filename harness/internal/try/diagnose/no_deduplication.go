package diagnose

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var noDeduplication = Mistake{
	Name: "no-deduplication",
	Why:  "the same $job arrives twice, and $receiver does not detect the duplicate",
	Fix: "take an id that both arrivals share, such as that of the payment or the event. Store it under a unique " +
		"index, in one transaction with the work, and skip the work if it exists. Mark a call as done only after it",
	alsoFixes: []string{"check-then-act", "blind-retry", "split-transaction", "expired-lease"},
	// The work is done, a request, webhook or message arrives for it again, and the work is repeated.
	pattern: func(r *analysis) *Diagnosis {
		if !r.ignoresRedelivery() {
			return nil
		}
		// Deduplication belongs before the first duplicated write, which may be far from the most severe one.
		isEarlierExtra := func(c *change) bool {
			return c.ID > r.duplicate.resent.ID && c.ID < r.duplicate.second.ID && r.isExtraWrite(c)
		}
		earlier := first(slices.Concat(r.changes, r.logs), isEarlierExtra).firstWrite()
		return matched(append([]*history.Operation{earlier}, r.pair()...)...).about(r.duplicate.resent)
	},
	Page: Page{
		Summary: "A duplicate message or request is treated as a new one",
		Text: `
Suppose that a webhook reports a payment, and your handler adds 50 credits. The response is lost, so the
webhook is redelivered, and the account has 100 credits. Queues, clients and your own services send duplicates
too.

Take an id that all deliveries share, such as the payment's. Store it in one transaction with the work, under
a unique index or a lock. If it already exists, skip the work and respond with success. If the work is a call,
lock that row, and mark it as done after the call. Don't keep the ids in memory: a restart loses them, and a
second worker never sees them.`,
		Case: "incidents/webhook-redelivered",
		Broken: `
await db.query('begin');
…
await db.query('update accounts set credits = credits + $2 where id = $1', [account, credits]);
await db.query('commit');`,
		Fixed: `
await db.query('begin');
await db.query('select 1 from accounts where id = $1 for update', [account]);
known = (await db.query('select 1 from topups where payment = $1', [payment])).rowCount;
if (!known) {
  await db.query('insert into topups (account_id, payment, credits) values ($1, $2, $3)',
    [account, payment, credits]);
  await db.query('update accounts set credits = credits + $2 where id = $1', [account, credits]);
}
await db.query('commit');`,
		Incident: `
In opencode, a webhook that was delivered again could credit one payment twice.
https://github.com/anomalyco/opencode/issues/28402`,
	},
}

// ignoresRedelivery reports whether the duplicated work was caused by a redelivered request or message. If both
// deliveries are handled concurrently, it also requires that the second reads nothing: a read may be a racy check.
func (r *analysis) ignoresRedelivery() bool {
	if r.duplicate == nil || r.duplicate.resent == nil {
		return false
	}
	if r.duplicate.overlaps {
		looksUp := func(op *history.Operation) bool {
			return op.Kind == history.Query && op.Access == history.Reads || op.Observed
		}
		isSecondRequest := r.duplicate.resent.Kind == history.PeerCall && r.RunKind == oracle.OneJob
		return isSecondRequest && !slices.ContainsFunc(r.meanwhile(), looksUp)
	}
	return r.isSequential()
}
