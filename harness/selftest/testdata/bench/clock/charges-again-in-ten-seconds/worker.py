# Charges each order. If that has no clear outcome, it tries once more, ten seconds later.
import os, threading, time, psycopg, requests
FIXED = os.environ.get("FIXED") == "1"


def charge(order, cents):
    requests.post("https://api.stripe.com/v1/charges", data={"amount": cents, "currency": "usd"}, auth=("sk_test_1", ""),
                  headers={"Idempotency-Key": f"order-{order}"} if FIXED else {}, timeout=5).raise_for_status()


db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while True:
    with db.transaction():
        row = db.execute("select id, cents from orders where status = 'due' limit 1 for update skip locked").fetchone()
        if row:
            try:
                charge(*row)
            except requests.RequestException:
                threading.Timer(10, charge, row).start()
            db.execute("update orders set status = 'paid' where id = %s", [row[0]])
    time.sleep(1)
