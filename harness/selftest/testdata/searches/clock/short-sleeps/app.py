import time
from kit import *

LEASE = "update jobs set lease = now() + interval '5 minutes' where "
db = connect()
while True:
    for (job,) in sql(db, LEASE + "state = 'new' and (lease is null or lease < now()) returning id"):
        began = time.time()
        for _ in range(180):
            time.sleep(1)
            sql(db, LEASE + "id = %s", job)
        state = "done" if time.time() - began < 240 else "timed out"
        post("api.video.example", "/videos", {"job": job}, key=f"job-{job}")
        sql(db, "update jobs set state = %s where id = %s", state, job)
    time.sleep(5)
