import os, sqlite3, time, urllib.request


def charge(order, key):
    request = urllib.request.Request("http://bank.example/charges", f"order={order}".encode(), {"Idempotency-Key": key})
    urllib.request.urlopen(request, timeout=20).read()


db = sqlite3.connect("main.sqlite3", isolation_level=None)
while True:
    for (order,) in db.execute("select id from orders where state = 'new'").fetchall():
        if os.environ.get("VARIANT") != "fixed":
            db.execute("update orders set state = 'paid' where id = ?", [order])
        charge(order, f"order-{order}")
        db.execute("update orders set state = 'paid' where id = ?", [order])
    time.sleep(20)
