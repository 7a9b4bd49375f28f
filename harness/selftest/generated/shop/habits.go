package main

import (
	"crypto/rand"
	"fmt"
	"net/url"
	"os"
	"time"
)

// The habits that change only the schema, such as triggers, have no code here.

var workerName = "worker-" + rand.Text()[:6]

// startHabits starts the optional background tasks that are enabled for this program, such as heartbeats.
func startHabits() {
	if habit("start-row") {
		logError(db.exec(`insert into boots (worker) values ($1)`, workerName))
	}
	if habit("receipt") {
		every(10*time.Second, sendReceipts)
	}
	if habit("rent") {
		every(10*time.Minute, payRent)
	}
	if habit("heartbeat") || surrounding("long-job") {
		execEvery(30*time.Second, `insert into heartbeats (worker, seen_at) values ($1, now())
			on conflict (worker) do update set seen_at = now()`, workerName)
	}
	if habit("health-check") {
		execEvery(time.Minute, `select 1`)
	}
	if habit("purge") {
		execEvery(time.Hour, `delete from attempt_log where logged_at < now() - interval '6 hours'`)
	}
	if habit("dashboard") {
		execEvery(10*time.Minute,
			`update dashboard set paid_orders = (select count(*) from orders where status = 'paid')`)
	}
}

func execEvery(pause time.Duration, sql string, arguments ...any) {
	every(pause, func() error { return db.exec(sql, arguments...) })
}

// lastRent is the last hour for which the rent is known to be paid.
var lastRent string

// payRent charges the shop's own rent once an hour. It simulates background traffic to the Stripe endpoint that orders
// also use.
func payRent() error {
	hour := "rent-" + time.Now().UTC().Format("2006-01-02T15")
	if hour == lastRent {
		return nil
	}
	if _, err := chargeAtStripe(hour, 300, "office@example.com", hour); err != nil {
		return err
	}
	lastRent = hour
	return nil
}

// beforeAttempt runs the optional steps before each charge attempt: reading settings, fetching exchange rates and
// counting the attempt.
func beforeAttempt(d database, o order) error {
	if habit("settings") {
		var currency string
		if err := d.query(`select currency from settings`).get(&currency); err != nil {
			return err
		}
	}
	if habit("rates") { // the shop only shows them, so it goes on without
		logError(call("https://api.rates.example/latest", nil, "", nil))
	}
	if habit("counter") {
		return d.exec(`update orders set attempts = attempts + 1 where id = $1`, o.id)
	}
	return nil
}

// afterAttempt writes the optional logs, metrics and alerts for a payment call. They are best effort, and errors are
// only logged.
func afterAttempt(o order, failure error) {
	outcome := "ok"
	if failure != nil {
		outcome = failure.Error()
	}
	if habit("log") {
		logError(db.exec(`insert into attempt_log (buyer, outcome) values ($1, $2)`, o.email, outcome))
	}
	if habit("log-file") {
		logError(appendLine("shop.log", o.email+": "+outcome))
	}
	if habit("stats") {
		_, err := command("HINCRBY", spell("stats"), "calls", 1)
		logError(err)
	}
	if habit("alerts") && failure != nil {
		logError(call("https://sentry.io/api/store", url.Values{"message": {outcome}}, "", nil))
	}
}

func appendLine(name, line string) error {
	file, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = fmt.Fprintln(file, time.Now().Format(time.RFC3339), line)
	return err
}

// notesOn returns extra SQL SET clauses for a paid order, such as ", paid_by = $3", and their parameter values,
// starting at $3.
func notesOn(p payment) (assignments string, values []any) {
	set := func(column string, value any) {
		values = append(values, value)
		assignments += fmt.Sprintf(", %s = $%d", column, len(values)+2)
	}
	if habit("paid-by") {
		set("paid_by", workerName)
	}
	if habit("duration") {
		set("took_ms", p.took.Milliseconds())
	}
	if habit("raw-reply") {
		set("gateway_reply", map[string]any{"id": p.id, "received": time.Now().Unix()})
	}
	if habit("paid-at") {
		assignments += ", paid_at = now()"
	}
	if habit("invoice-number") {
		assignments += ", invoice_no = nextval('numbers')"
	}
	return assignments, values
}

// noteOnFailure returns the SQL SET clause that stores a failed charge's error, and the value for $2. Both are empty
// unless the program has a last_error column.
func noteOnFailure(failure error) (assignment string, values []any) {
	if !habit("last-error") {
		return "", nil
	}
	return ", last_error = $2", []any{failure.Error()}
}
