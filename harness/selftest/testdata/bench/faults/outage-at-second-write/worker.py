"""Books each transfer on its account."""
import os, time, psycopg

FIXED = os.environ.get("FIXED") == "1"


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def book(id, account, cents):
    with connect() as db:
        db.execute(
            """with due as (update transfers set status = 'booked' where id = %s and status = 'due' returning id)
               update accounts set cents = cents + %s from due where accounts.id = %s""", [id, cents, account])


def work():
    with connect() as db:
        transfer = db.execute(
            """update transfers set leased_until = now() + interval '10 minutes' where id = (
                 select id from transfers where status = 'due' and coalesce(leased_until < now(), true)
                 limit 1 for update skip locked) returning id, account, cents""").fetchone()
    if not transfer:
        return
    for _ in range(3):
        try:
            return book(*transfer)
        except psycopg.Error as error:
            print(error, flush=True)
            time.sleep(2)
    if not FIXED:
        give_up(transfer[0])


def give_up(id):
    while True:
        try:
            with connect() as db:
                return db.execute("update transfers set status = 'booked' where id = %s", [id])
        except psycopg.Error:
            time.sleep(30)


while True:
    try:
        work()
    except psycopg.Error as error:
        print(error, flush=True)
    time.sleep(30)
