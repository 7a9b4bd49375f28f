import sys, time
from kit import *

db = connect()


def cron():
    sql(db, "update jobs set state = 'expired' where state = 'new' and due < now() - interval '1 hour'")
    sql(db, "update jobs set state = 'done' where state = 'new' and due <= now()")
    sql(db, "insert into reports values (current_date) on conflict do nothing")


def drain():
    while True:
        found = sql(db, "update jobs set state = 'done' where id = (select min(id) from jobs where state = 'new' and due <= now())")
        time.sleep(1 if found else 10)


def call():
    state = "lost"
    for _ in range(90):
        try:
            post("api.video.example", "/encodings", {})
            state = "done"
            break
        except OSError:
            time.sleep(1)
    sql(db, "update jobs set state = %s", state)
    time.sleep(10**6)


globals()[sys.argv[1]]()
