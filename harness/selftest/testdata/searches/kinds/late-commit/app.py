import sys, time
from kit import *


def add(db, item):
    if VARIANT == "locks":
        sql(db, "select pg_advisory_lock(1)")
    sql(db, "insert into orders (item) values (%s) on conflict do nothing", item)
    return 201, {}


def work(db, highest=0):
    while True:
        due = "not is_shipped" if VARIANT == "fixed" else f"id > {highest}"
        for (highest,) in sql(db, f"select id from orders where {due} order by id"):
            sql(db, "update orders set is_shipped = true where id = %s", highest)
        time.sleep(60)


if sys.argv[1] == "web":
    serve(lambda db, path, body: add(db, body["item"]))
elif sys.argv[1] == "add":
    with transaction(db := connect()):
        add(db, sys.argv[2])
else:
    work(connect())
