import time
from kit import VARIANT, bank, connect, sql

db = connect()
while True:
    for (attempts,) in sql(db, "update jobs set attempts = attempts + 1 where state = 'new' returning attempts"):
        if attempts > 3 and VARIANT == "fixed":
            bank("/pay", "alert", text="job failed", to="admin")
            sql(db, "update jobs set state = 'failed'")
        else:
            bank("/pay", "invoice", text="invoice", to="ann")
            sql(db, "update jobs set state = 'done'")
    time.sleep(30)
