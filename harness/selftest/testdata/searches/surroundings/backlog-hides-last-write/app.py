import time
from kit import *

CLAIM = """update jobs set state = 'running', lease = now() + interval '1 min' where id = (select id from jobs
  where state = 'new' or state = 'running' and lease < now() order by id limit 1 for update skip locked) returning id"""
db = connect()
while True:
    for (job,) in sql(db, CLAIM):
        post("api.render.example", "/reports", {"job": job}, key=f"job-{job}")
        if sql(db, "select 1 from jobs where id = %s and state <> 'done'", job):  # broken: check, then write without a lock
            sql(db, "with d as (update jobs set state = 'done' where id = %s returning id) insert into payouts select id from d", job)
    time.sleep(1)
