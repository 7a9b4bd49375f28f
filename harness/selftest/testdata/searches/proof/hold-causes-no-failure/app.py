import sys, time
from kit import *


def deadline(db, path, body):
    began = time.time()
    with transaction(db):
        sql(db, "select pg_advisory_xact_lock(1)")
        is_taken = sql(db, "select guest from seats")
        if time.time() - began > 2:
            raise OSError("deadline exceeded")
        if not is_taken:
            sql(db, "insert into seats values (%s)", path)
    return (409 if is_taken else 200), {}


def queue(db, path, body):
    has_won = sql(db, "insert into seats values ('only') on conflict do nothing")
    time.sleep(2)
    return (200 if has_won else 409), {}


serve(globals()[sys.argv[1]], threads=sys.argv[1] == "deadline")
