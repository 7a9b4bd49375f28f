import time

from kit import *

db = connect()
while True:  # at most once: claims to survive a service that is slow for 5 s, with a timeout of 20 s
    for (order,) in sql(db, "update orders set status = 'running' where status = 'pending' returning id"):
        try:
            post("api.pay.example", "/charges", {"order": order}, timeout=20)
            sql(db, "update orders set status = 'paid' where id = %s", order)
        except OSError:
            sql(db, "update orders set status = 'review' where id = %s", order)
    time.sleep(10)
