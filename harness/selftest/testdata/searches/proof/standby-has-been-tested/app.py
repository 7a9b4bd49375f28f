import fcntl, time
from kit import *

if VARIANT == "local":
    file = open("/tmp/worker.lock", "w")
    fcntl.flock(file, fcntl.LOCK_EX)
db = connect()
if VARIANT == "polls":
    while not sql(db, "select pg_try_advisory_lock(1)")[0][0]:
        time.sleep(5)
elif VARIANT != "local":
    sql(db, "select pg_advisory_lock(1)")
print("leading", flush=True)
while True:
    for bonus, cents in sql(db, "select id, cents from bonuses where not paid"):
        with transaction(db):
            sql(db, "update accounts set cents = cents + %s where id = 1", cents)
            sql(db, "update bonuses set paid = true where id = %s", bonus)
    time.sleep(5)
