"""Pays sellers out."""
import os, time, psycopg, requests

FIXED = os.environ.get("FIXED") == "1"


def work(db):
    with db.transaction():
        payout = db.execute("select id, account, cents from payouts where status = 'due' limit 1 for update skip locked").fetchone()
        if not payout:
            return
        id, account, cents = payout
        reply = requests.post("https://api.stripe.com/v1/transfers", auth=("sk_test_x", ""), timeout=30, headers={"Idempotency-Key": f"payout-{id}"},
                              data={"amount": cents, "currency": "eur", "destination": account})
        if reply.status_code >= 500 or reply.status_code in (409, 429):
            reply.raise_for_status()
        db.execute("update payouts set status = %s where id = %s", ["failed" if FIXED and not reply.ok else "sent", id])


while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            work(db)
    except (psycopg.Error, OSError) as error:
        print(error, flush=True)
    time.sleep(30)
