"""The queue is a table, which the worker polls every 10 s. Broken: the job is committed before its order."""
import sys, time
from kit import *


def order(db, path, body):
    sql(db, "select 1")  # as a pool tests its connection
    with transaction(db), contextlib.closing(connect()) as other:
        sql(db, "insert into orders (id) values (%s) on conflict do nothing", body["id"])
        sql(db if VARIANT == "fixed" else other, "insert into jobs values (%s)", body["id"])
    return 202, {}


if sys.argv[1] == "web":
    serve(order)
db = connect()
while True:
    with transaction(db):
        for (job,) in sql(db, "delete from jobs returning id"):
            sql(db, "update orders set state = 'done' where id = %s", job)
    time.sleep(10)
