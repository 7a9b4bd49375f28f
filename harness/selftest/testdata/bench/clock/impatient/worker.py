import os, time, uuid, psycopg, requests

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def charge(host, order, amount, key):
    while True:
        try:
            return requests.post(f"http://{host}/charges", json={"order": order, "amount": amount},
                                 headers={"Idempotency-Key": key()}, timeout=20).raise_for_status()
        except requests.RequestException:
            time.sleep(1)


while True:
    row = db.execute("""update orders set status = 'busy'
        where id = (select id from orders where status = 'new' order by id limit 1) returning id, amount_cents""").fetchone()
    if not row:
        time.sleep(600)
        continue
    charge("api.first.example", *row, lambda: f"order-{row[0]}")
    charge("api.second.example", *row, lambda: f"order-{row[0]}" if os.environ["FIXED"] == "1" else str(uuid.uuid4()))
    db.execute("update orders set status = 'paid' where id = %s", row[:1])
