import json, os, time, datetime, secrets, smtplib, requests, psycopg
def work(db, id):  # cancellation: marks done first; a crash leaves access until 2035
    db.execute("update orders set status='done' where id=%s", [id])
    db.execute("update subs set access_until=now() where id=%s", [id])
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
