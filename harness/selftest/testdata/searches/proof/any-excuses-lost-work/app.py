import time
from kit import *
def lock(db):
    for _ in range(10):
        if sql(db, "select pg_try_advisory_lock(1)")[0][0]:
            return True
        time.sleep(0.1)
def buy(db, path, body):
    if not sql(db, "insert into seen values (%s) on conflict do nothing", body["guest"]):
        return 200, {}  # broken: the retry after a 503 is acknowledged, and gets no ticket
    if not lock(db):
        return 503, {}
    sql(db, "insert into tickets values (%s)", body["guest"])
    return 200, {}
serve(buy)
