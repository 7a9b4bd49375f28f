import json, os, time, datetime, secrets, smtplib, requests, psycopg
def work(db, id):  # unsubscribe: a failed lookup suppresses the wrong address
    r = requests.get(f"https://crm.example/contacts/{id}", timeout=30)
    email = r.json()["email"] if r.ok else "unknown"
    with db.transaction():
        db.execute("insert into suppressed values (%s) on conflict do nothing", [email])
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
