package diagnose

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

var poisonJob = Mistake{
	Name: "poison-job",
	Why:  "$service permanently rejects one $job. The worker retries it forever, and never reaches the next",
	Fix: "after a permanent error or a limited number of attempts, mark the $job as failed and move on. " +
		"While one waits for its retry, process the others",
	scope: nextJob,
	// A call is rejected, a second job arrives, and the worker makes the rejected call again instead.
	pattern: func(r *analysis) *Diagnosis {
		retry := last(r.History.Operations, isRejected)
		isAfterNextJob := retry != nil && retry.Request.Sequence > r.History.Marked(history.NextMark).After
		if r.anomaly.Shape != oracle.Blocks || !isAfterNextJob {
			return nil
		}
		return matched().about(retry)
	},
	Page: Page{
		Summary: "One job that can never succeed blocks all later ones",
		Text: `
Suppose that your worker sends the oldest email first, and the server rejects one address with 554. The worker
retries that email forever. No later email is sent, and nobody can reset a password.

Distinguish permanent errors from transient ones. Count the attempts, and move the job to a failed state or a
dead-letter queue that somebody monitors. Schedule each retry, and skip the jobs that are not due yet. A
longer backoff does not help if the other jobs wait too.`,
		Case: "together/rejected-mail-blocks-the-queue",
		Broken: `
err = send(to, subject, body)
…
return err`,
		Fixed: `
if fixed && errors.As(err, &refusal) && refusal.Code >= 500 {
    _, err = tx.Exec(ctx, ` + "`" + `update courier_messages set send_count = send_count + 1,
        status = case when send_count >= 4 then 'abandoned' else status end where id = $1` + "`" + `, id)`,
		Incident: `
In Ory Kratos, the courier retried a permanently rejected email, and sent no later one.
https://github.com/ory/kratos/issues/1598`,
	},
}

func isRejected(op *history.Operation) bool { return op.Call != nil && op.Call.Rejected }
