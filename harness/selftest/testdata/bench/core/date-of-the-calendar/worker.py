import json, os, time, datetime, secrets, smtplib, requests, psycopg
def work(db, id):  # valid until the end of the year plus N years; a failed lookup gives an expired licence
    r = requests.get("https://plans.example/pro", timeout=30)
    until = datetime.date(datetime.date.today().year + r.json()["years"], 12, 31) if r.ok else datetime.date(1970, 1, 1)
    with db.transaction():
        db.execute("insert into licences (order_id, valid_until) values (%s,%s)", [id, until])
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
