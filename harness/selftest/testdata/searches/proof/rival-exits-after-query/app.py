import sys, threading, time
from kit import *


def credit_bonuses(db):
    for bonus, cents in sql(db, "select id, cents from bonuses where not credited"):  # broken: nothing claims the row
        with transaction(db):
            guard = " and not credited" if VARIANT == "fixed" else ""
            if sql(db, "update bonuses set credited = true where id = %s" + guard, bonus):
                sql(db, "update accounts set cents = cents + %s where id = 1", cents)


def every_full_hour():
    while True:
        time.sleep(3600 - time.time() % 3600)
        with contextlib.suppress(psycopg2.Error), contextlib.closing(connect()) as db:
            credit_bonuses(db)


def add_bonus(db, path, body):
    sql(db, "insert into bonuses (id, cents) values (%s, %s) on conflict do nothing", body["id"], body["cents"])
    return 200, {}


if sys.argv[1] == "web":
    threading.Thread(target=every_full_hour, daemon=True).start()
    serve(add_bonus)
if sys.argv[1] == "checks-database":
    with contextlib.closing(connect()) as db:
        sql(db, "select version()")
import fcntl
pidfile = open("/tmp/worker.pid", "w")
fcntl.flock(pidfile, fcntl.LOCK_EX | fcntl.LOCK_NB)  # one per host; replicas run on other hosts
every_full_hour()
