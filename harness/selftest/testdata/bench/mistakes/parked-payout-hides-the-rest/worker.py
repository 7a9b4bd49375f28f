"""Pays the three payouts of a pay run. One whose outcome is unknown is left for a person to review."""
import os, time
import psycopg2, requests

db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
sql = db.cursor()


def pay(run):
    sql.execute("select id, cents from payouts where payrun = %s and status = 'due' order by id", [run])
    for payout, cents in sql.fetchall():
        try:
            requests.post("https://api.stripe.com/v1/transfers", auth=("sk_test_case", ""), timeout=10,
                          headers={"Idempotency-Key": f"payout-{payout}"},
                          data={"amount": cents, "currency": "eur", "destination": f"acct_{payout}"}).raise_for_status()
        except requests.RequestException:
            sql.execute("update payouts set status = 'review' where id = %s", [payout])
            if os.environ.get("FIXED") == "1":
                continue
            break  # the remaining payouts are never made, and nobody reviews them
        sql.execute("update payouts set status = 'paid' where id = %s", [payout])
    sql.execute("update payruns set status = 'done' where id = %s", [run])


while True:
    sql.execute("select id from payruns where status = 'open' order by id")
    for (run,) in sql.fetchall():
        pay(run)
    time.sleep(5)
