import time
from kit import VARIANT, connect, sql

POLLS_BEFORE_TAKEOVER = {"fixed": 90, "too-late": 200, "repeats-later": 30}

db, polls, taken_over = connect(), 0, None
while True:
    if sql(db, "update jobs set state = 'running' where state = 'new'"):
        sql(db, "update jobs set state = 'done'")
    polls = polls + 1 if sql(db, "select 1 from jobs where state = 'running'") else 0
    if polls == POLLS_BEFORE_TAKEOVER.get(VARIANT):
        sql(db, "update jobs set state = 'new' where state = 'running'")
        taken_over = time.monotonic()
    if VARIANT == "repeats-later" and taken_over and time.monotonic() > taken_over + 240:
        sql(db, "insert into jobs values (2, 'done') on conflict do nothing")
    time.sleep(2)
