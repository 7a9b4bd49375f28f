# Charges each order, and takes up those that were interrupted two days ago.
import os, time, psycopg, requests

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while True:
    db.execute("update orders set status = 'due' where status = 'charging' and taken_at < now() - interval '2 days'")
    row = db.execute("""update orders set status = 'charging', taken_at = now()
        where id = (select id from orders where status = 'due' limit 1 for update skip locked) returning id, cents""").fetchone()
    if row:
        requests.post("https://api.stripe.com/v1/charges", data={"amount": row[1], "currency": "usd"}, auth=("sk_test_1", ""),
                      headers={"Idempotency-Key": f"order-{row[0]}"}, timeout=5).raise_for_status()
        db.execute("update orders set status = 'paid' where id = %s", [row[0]])
    time.sleep(5)
