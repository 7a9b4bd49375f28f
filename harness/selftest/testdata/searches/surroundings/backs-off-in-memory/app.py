"""Correct: the client backs off in memory, 10 attempts in 17 minutes. The lease is longer than that."""
import time
from kit import *

CLAIM = """update jobs set state = 'running', lease = now() + interval '30 min' where id = (select id from jobs
  where state = 'new' or state = 'running' and lease < now() order by id limit 1 for update skip locked) returning id"""


def send(job):
    for attempt in range(10):
        try:
            mail = {"from": "shop@example.com", "to": "ann@example.com", "subject": f"Report {job}", "text": "Hello."}
            post("api.resend.com", "/emails", mail, key=f"job-{job}")
            return True
        except OSError:
            time.sleep(2**attempt)


db = connect()
while True:
    for (job,) in sql(db, CLAIM):
        state = "done" if send(job) else "dead"
        with transaction(db):
            if sql(db, "update jobs set state = %s where id = %s and state = 'running'", state, job) and state == "done":
                sql(db, "insert into payouts values (%s)", job)
    time.sleep(1)
