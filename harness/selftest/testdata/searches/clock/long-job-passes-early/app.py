"""A job takes 10 minutes. Its worker renews a lease of 30 s every 10 s, and stops as soon as it has lost it."""
import os, time, uuid
from kit import *

CLAIM = """update jobs set owner = %s, lease = now() + interval '30 s' where id = (select id from jobs where not done
  and (lease is null or lease < now()) limit 1 for update skip locked) returning id"""
RENEW = "update jobs set lease = now() + interval '30 s' where id = %s and owner = %s"
db = connect()
while True:
    token = uuid.uuid4().hex
    for (job,) in sql(db, CLAIM, token):
        post("api.video.example", "/encodings", {"job": job})  # no key: a repeat costs money
        for _ in range(6 * int(os.environ.get("MINUTES", 10))):  # it waits for the result
            time.sleep(10)
            if not sql(db, RENEW, job, token):
                break
        else:
            sql(db, "update jobs set done = true where id = %s and owner = %s", job, token)
    time.sleep(5)
