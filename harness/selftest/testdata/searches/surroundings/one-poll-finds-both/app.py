import sys, time
from kit import *


def accept(db, path, body):
    sql(db, "insert into credits (id, cents) values (%s, %s) on conflict do nothing", body["id"], body["cents"])
    return 200, {}


def apply_next(db):
    with transaction(db):
        claim = "update credits set done = true where id = (select id from credits where not done limit 1 for update skip locked)"
        claimed = sql(db, claim + " returning cents")
        for (cents,) in claimed:
            lock = " for update" if VARIANT == "fixed" else ""  # broken: two jobs of one account lose an update
            [(balance,)] = sql(db, "select cents from accounts where id = 1" + lock)
            sql(db, "update accounts set cents = %s where id = 1", balance + cents)
    return claimed


if sys.argv[1] == "web":
    serve(accept)
db = connect()
while True:
    if not apply_next(db):
        time.sleep(10)
