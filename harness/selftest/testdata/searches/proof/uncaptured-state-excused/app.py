import time
from kit import *


def lock_event(db):
    """Waits for up to a second. The lock ends with the connection."""
    for _ in range(10):
        if sql(db, "select pg_try_advisory_lock(1)")[0][0]:
            return True
        time.sleep(0.1)


def buy(db, path, body):
    if VARIANT == "fixed" and not lock_event(db):
        return 429, {"error": "too many buyers"}
    post("api.pay.example", "/charges", body, key=body["guest"])
    if VARIANT != "fixed" and not lock_event(db):
        return 429, {"error": "too many buyers"}  # broken: the guest has paid
    sql(db, "insert into tickets values (%s) on conflict do nothing", body["guest"])
    return 200, {"guest": body["guest"]}


serve(buy)
