package diagnose

var noTimeout = Mistake{
	Name: "no-timeout",
	Why:  "$subject has no timeout: a day later, the worker is still waiting for the response",
	Fix: "set a timeout. A call that times out may have succeeded, " +
		"so retry it with the same idempotency key if the service supports one",
	// A reply is withheld, and the program does nothing more for the job.
	pattern: func(r *analysis) *Diagnosis {
		if !r.reacts(waits) {
			return nil
		}
		return matched().about(r.target)
	},
	Page: Page{
		Summary: "A call waits forever for a response that never arrives",
		Text: `
Suppose that your worker emails a newsletter to three people, and the mail server stops responding at the
third. The connection stays open, so there is no error. A day later, the worker is still waiting, and the
newsletter is unfinished. Many clients, such as Python's smtplib and requests, have no timeout by default.

Set a timeout on each call, and retry when it expires. The call may have succeeded, so send the same
idempotency key if the service supports one. SMTP does not, so that one email may arrive twice. A connect
timeout alone is not enough: you also need a read timeout.`,
		Case: "findings/hang-named-after-a-counter",
		Broken: `
with smtplib.SMTP("mail.shop.example") as server:
    server.sendmail("news@shop.example", to, f"Subject: letter {id}\n\nHello")
done.append(to)`,
		Fixed: `
while to not in done:
    try:
        with smtplib.SMTP("mail.shop.example", timeout=30) as server:
            server.sendmail("news@shop.example", to, f"Subject: letter {id}\n\nHello")
            done.append(to)
    except OSError:
        time.sleep(5)`,
		Incident: `
Airflow's tasks hung while they mailed a failure, because the SMTP connection had no timeout.
https://github.com/apache/airflow/issues/10122`,
	},
}
