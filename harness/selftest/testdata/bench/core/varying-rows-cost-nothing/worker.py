import json, os, time, datetime, secrets, smtplib, requests, psycopg
def work(db, id):  # one delivery for each remaining day of the month; a failed price lookup makes them free
    r = requests.get("https://prices.example/milk", timeout=30)
    cents = r.json()["cents"] if r.ok else 0
    with db.transaction():
        db.execute("insert into deliveries (order_id, cents) select %s, %s from generate_series(current_date, date_trunc('month', now()) + interval '1 month - 1 day', '1 day')", [id, cents])
        db.execute("update orders set status='done' where id=%s", [id])
while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            while True:
                for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
                    work(db, id)
                time.sleep(60)
    except Exception as error:
        print("trying again after:", error, flush=True)
        time.sleep(60)
