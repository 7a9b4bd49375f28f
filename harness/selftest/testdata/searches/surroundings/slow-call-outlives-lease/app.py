import threading, time
from kit import *


def reap():
    while True:
        with contextlib.suppress(psycopg2.Error), contextlib.closing(connect()) as db:
            sql(db, "update jobs set state = 'new' where state = 'running' and claimed < now() - interval '5 min'")
        time.sleep(300)


CLAIM = """update jobs set state = 'running', claimed = now() where id =
  (select id from jobs where state = 'new' limit 1 for update skip locked) returning id"""
threading.Thread(target=reap, daemon=True).start()
db = connect()
while True:
    for (job,) in sql(db, CLAIM):
        post("api.render.example", "/reports", {"job": job}, key=f"job-{job}", timeout=1800)  # longer than the lease
        with transaction(db):
            fence = " and state <> 'done'" if VARIANT == "fixed" else ""  # broken: no heartbeat, and no fence
            if sql(db, "update jobs set state = 'done' where id = %s" + fence, job):
                sql(db, "insert into payouts values (%s)", job)
    time.sleep(1)
