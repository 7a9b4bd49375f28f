import threading, time
from kit import *

mutex = threading.Lock()


def transfer(db):
    with transaction(db):
        sql(db, "update checking set cents = cents - 50")
        sql(db, "update savings set cents = cents + 50")
    for _ in range(10):  # it gives up during a long hold
        if sql(db, "select pg_try_advisory_lock(1)")[0][0]:
            return 200, {}
        time.sleep(0.1)
    return 429, {}


def statement(db):
    sql(db, "select pg_advisory_lock(1)")
    total = sql(db, "select cents from checking")[0][0] + sql(db, "select cents from savings")[0][0]
    sql(db, "insert into statements values (%s)", total)
    return (200 if total == 200 else 500), {}


def handle(db, path, body):
    with mutex:
        return transfer(db) if path == "/transfer" else statement(db)


serve(handle)
