import threading, time
from kit import *


def settle(db, order, status, is_careless):
    condition = "" if is_careless else "and status = 'open'"
    return sql(db, f"update orders set status = %s where id = %s {condition}", status, order)


def sweep(db):
    while True:
        for (order,) in sql(db, "select id from orders where status = 'open' and made < now() - interval '30 minutes'"):
            settle(db, order, "expired", VARIANT == "sweep")
        time.sleep(120)


def pay(db, path, body):
    is_open = sql(db, "select status from orders where id = %s", body["order"]) == [("open",)]
    return (200 if is_open and settle(db, body["order"], "paid", VARIANT == "pay") else 409), {}


threading.Thread(target=sweep, args=[connect()], daemon=True).start()
serve(pay)
