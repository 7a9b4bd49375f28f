package main

import (
	"errors"
	"net/http"
	"time"
)

// The backlog and the morning change only the scenarios, so they have no code here.

// withRetries repeats a failed call with backoff, as the SDKs of providers do. Six retries take 31.5 s.
func withRetries(attempt func() error) error {
	retries := 0
	if surrounding("more-retries") {
		retries = 6
	} else if surrounding("retries") {
		retries = 2
	}
	err := attempt()
	for done := 0; done < retries && isWorthRetrying(err); done++ {
		time.Sleep(500 * time.Millisecond << done)
		err = attempt()
	}
	return err
}

// idleConnections returns how many connections the pool opens before it needs them.
func idleConnections() int32 {
	if surrounding("full-pool") {
		return 8
	}
	return 0
}

// stretched returns the pause of a loop. The factor is odd, so that the loops no longer meet at full minutes.
func stretched(pause time.Duration) time.Duration {
	if surrounding("slow-polls") {
		return 7 * pause
	}
	return pause
}

func isWorthRetrying(err error) bool {
	var status statusError
	if !errors.As(err, &status) {
		return err != nil
	}
	return status == http.StatusConflict || status == errTooMany || status >= errInternal
}

// monitor is the surrounding "poller". It only reads, so it can't finish or repair a job.
func monitor() error {
	var waiting int
	return db.query(`select count(*) from orders where status = 'pending'`).get(&waiting)
}

// migrateAtStart changes nothing, as the column exists. But it waits for each transaction that uses the table, and
// meanwhile blocks all others.
func migrateAtStart() error {
	if !surrounding("migrations") {
		return nil
	}
	return db.exec(`alter table orders add column if not exists remark text`)
}

// startJobLoops is like every, for a function that takes a job and does it.
func startJobLoops(pause time.Duration, do func() error) {
	threads := 1
	if surrounding("concurrency") {
		threads = 3
	}
	for range threads {
		every(pause, do)
	}
}

// prepareOrder stands for slow work before the charge, such as rendering a document.
func prepareOrder() {
	if surrounding("long-job") {
		time.Sleep(45 * time.Second)
	}
}

// leaseEnd returns the SQL for the end of a lease that begins now. A long job outlasts its lease, so that it depends on
// keepLease.
func leaseEnd() string {
	if surrounding("long-job") {
		return `now() + interval '30 s'`
	}
	return `now() + interval '2 min'`
}

// keepLease renews the lease of a long job until stop is called. It may renew that of a worker that has taken over,
// which is harmless: the idempotency key and the condition in book make a job safe, not the lease.
func keepLease(o order) (stop func()) {
	if !surrounding("long-job") {
		return func() {}
	}
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(10 * time.Second):
				logError(db.exec(`update orders set due_at = `+leaseEnd()+` where id = $1 and status = 'charging'`, o.id))
			}
		}
	}()
	return func() { close(done) }
}
