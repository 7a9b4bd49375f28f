import time, urllib.error, urllib.request, uuid
from kit import *


def claim(db):
    due = "status = 'new' and due <= now()"
    lease = "update orders set due = now() + interval '1 minute', attempts = attempts + 1"
    if VARIANT == "oldest-first":  # and never gives it up
        return sql(db, f"{lease} where {due} and id = (select min(id) from orders where status = 'new') returning id, 1")
    if VARIANT == "claims-twice":
        found = sql(db, f"select id from orders where {due}")
        return found and sql(db, f"{lease} where id = %s returning id, attempts", found[0][0])
    return sql(db, f"{lease} where {due} returning id, attempts")


def pay(order):
    key = str(uuid.uuid4()) if VARIANT == "new-key" else f"order-{order}"
    request = urllib.request.Request("http://bank.example/charges", f"order={order}".encode(), {"Idempotency-Key": key})
    urllib.request.urlopen(request, timeout=None if VARIANT == "no-timeout" else 600).read()


def work(db):
    for order, attempts in claim(db):
        try:
            pay(order)
        except OSError:
            if VARIANT == "gives-up" or attempts >= 5:
                sql(db, "update orders set status = %s where id = %s", "review" if attempts >= 5 else "failed", order)
            continue
        with transaction(db):
            is_first = sql(db, "update orders set status = 'paid' where id = %s and status = 'new'", order)
            if is_first or VARIANT in ("unfenced", "claims-twice"):
                sql(db, "update accounts set cents = cents + 100")


db = connect()
while True:
    try:
        work(db)
    except psycopg2.Error:
        if VARIANT != "never-reconnects":
            raise
    time.sleep(20)
