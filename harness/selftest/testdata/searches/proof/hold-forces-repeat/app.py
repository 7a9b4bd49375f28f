import time
from kit import *
while True:  # correct: the row stays locked until the email is recorded
    with contextlib.suppress(psycopg2.Error, OSError), contextlib.closing(connect()) as db, transaction(db):
        for (job,) in sql(db, "select id from jobs where state = 'new' for update skip locked limit 1"):
            post("api.mail.example", "/send", {"job": job}, timeout=10)
            sql(db, "update jobs set state = 'done' where id = %s", job)
    time.sleep(30)
