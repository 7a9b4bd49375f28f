"""Correct unless paused: a lease of LEASE s that a thread renews every BEAT s."""
import threading, time
from kit import *

LEASE, BEAT = 5, 1
CLAIM = f"""update jobs set state = 'running', claimed = now() where id = (select id from jobs
  where state = 'new' or state = 'running' and claimed < now() - interval '{LEASE} s' limit 1 for update skip locked) returning id"""


def renew(job, done):
    with contextlib.closing(connect()) as db:
        while not done.wait(BEAT):
            sql(db, "update jobs set claimed = now() where id = %s and claimed > now() - interval '5 s'", job)


db = connect()
while True:
    for (job,) in sql(db, CLAIM):
        done = threading.Event()
        threading.Thread(target=renew, args=(job, done), daemon=True).start()
        post("api.render.example", "/reports", {"job": job}, key=f"job-{job}", timeout=600)
        with transaction(db):
            sql(db, "update jobs set state = 'done' where id = %s", job)
            sql(db, "insert into payouts values (%s)", job)
        done.set()
    time.sleep(1)
