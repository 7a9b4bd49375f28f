"""Claims one job, charges for it, and records the result.

The argument is the lease in seconds.
"""
import sys

import psycopg
import stripe

stripe.api_key = "sk_live_worker"


def claim(db, lease):
    """Read a due job without a lock and take it unless another worker was faster."""
    with db.transaction():
        found = db.execute(
            "select id, attempt, cents"
            " from job where state = 'due' or state = 'claimed' and lease_until <= now()"
            " order by id limit 1").fetchone()
        if found is None:
            return None
        number, attempt, cents = found
        taken = db.execute(
            "update job set state = 'claimed', attempt = attempt + 1,"
            " lease_until = now() + cast(%s as text)::interval"
            " where id = %s and attempt = %s", (lease + " seconds", number, attempt))
        return (number, attempt + 1, cents) if taken.rowcount == 1 else None


def finish(db, number, attempt, intent):
    """Record the result, unless a later attempt has claimed the job."""
    with db.transaction():
        done = db.execute(
            "update job set state = 'done', lease_until = null"
            " where id = %s and attempt = %s", (number, attempt))
        if done.rowcount == 1:
            db.execute("insert into payment (job, attempt, intent) values (%s, %s, %s)", (number, attempt, intent))


with psycopg.connect("postgres://worker:secret@db.prod.internal:5432/jobs") as connection:
    job = claim(connection, sys.argv[1])
    if job is None:
        print("NOTHING")
    else:
        job_id, attempt, cents = job
        print(f"CLAIMED job={job_id} attempt={attempt}", flush=True)
        # Every attempt uses the same key, so Stripe can detect a repeat.
        paid = stripe.PaymentIntent.create(
            amount=cents, currency="eur", confirm=True, idempotency_key=f"job-{job_id}")
        finish(connection, job_id, attempt, paid.id)
