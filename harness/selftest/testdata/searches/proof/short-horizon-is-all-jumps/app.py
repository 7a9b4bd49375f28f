import time
from kit import VARIANT, connect, sql

db, polls = connect(), 0
while True:
    if sql(db, "update jobs set state = 'running' where state = 'new'"):
        sql(db, "update jobs set state = 'done'")
    polls = polls + 1 if sql(db, "select 1 from jobs where state = 'running'") else 0
    if polls == 90 and VARIANT == "fixed":
        sql(db, "update jobs set state = 'new' where state = 'running'")
    time.sleep(2)
