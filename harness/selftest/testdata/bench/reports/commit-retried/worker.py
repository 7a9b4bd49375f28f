# Gives back the part of a reservation that was not used.
import os, time, psycopg2
from contextlib import closing, contextmanager
FIXED = os.environ.get("FIXED") == "1"

@contextmanager
def transaction():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as sql:
        yield sql

def give_back(reservation, account, credits):
    with transaction() as sql:
        sql.execute("insert into credit_entries (account_id, credits, source) values (%s, %s, %s) on conflict do nothing",
                    [account, credits, f"reservation-{reservation}" if FIXED else None])
        if sql.rowcount:
            sql.execute("update accounts set credits = credits + %s where id = %s", [credits, account])
        sql.execute("update reservations set settled = true where id = %s", [reservation])

queue = psycopg2.connect(os.environ["DATABASE_URL"])
queue.autocommit = True
while True:
    with queue.cursor() as claim:
        claim.execute("""update reservations set taken_until = now() + interval '10 minutes' where id = (
            select id from reservations where not settled and (taken_until is null or taken_until < now())
            limit 1 for update skip locked) returning id, account_id, reserved - used""")
        job = claim.fetchone()
    if not job:
        time.sleep(5)
        continue
    for attempt in range(3):
        try:
            give_back(*job)
            break
        except psycopg2.OperationalError as error:
            print(error, flush=True)
            time.sleep(2 ** attempt)
