import threading
from kit import *

mutex = threading.Lock()  # broken: it does not keep a second instance out


def book(db, path, body):
    with mutex, transaction(db):
        if VARIANT == "fixed":
            sql(db, "select pg_advisory_xact_lock(1)")
        guests = sql(db, "select guest from bookings")
        if not guests:
            sql(db, "insert into bookings (guest) values (%s)", body["guest"])
    return (200 if guests in ([], [(body["guest"],)]) else 409), {}


with contextlib.closing(connect()) as db:
    sql(db, "alter table bookings add column if not exists note text")
serve(book)
