import threading, time
from kit import *

mutex = threading.Lock()


def take_seat(db, guest):
    with transaction(db):
        if VARIANT == "fixed":
            sql(db, "select pg_advisory_xact_lock(1)")
        if sql(db, "select guest from seats"):
            return 409, {}
        sql(db, "insert into seats values (%s)", guest)
    return 200, {}


def book(db, path, body):
    time.sleep(3)
    if VARIANT != "mutex":
        return take_seat(db, path[1:])
    if not mutex.acquire(timeout=5):
        return 503, {}
    try:
        return take_seat(db, path[1:])
    finally:
        mutex.release()


serve(book, threads=True)
