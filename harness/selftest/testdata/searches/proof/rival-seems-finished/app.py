import sys, threading, time
from kit import *


def credit(db, bonus):
    with transaction(db):
        sql(db, "update accounts set cents = cents + 100")
        sql(db, "update bonuses set paid = true where id = %s", bonus)


def seeds():
    """Only the first instance inserts the settings, which does not keep a second one from the job."""
    db = connect()
    sql(db, "insert into settings values ('default') on conflict do nothing")
    while True:
        time.sleep(30)
        for (bonus,) in sql(db, "select id from bonuses where not paid"):
            credit(db, bonus)


def rechecks():
    """Checks its lease by its own clock, and then writes."""
    db = connect()
    while True:
        deadline = time.time() + 55
        for (bonus,) in sql(db, "update bonuses set leased_until = now() + interval '1 minute' "
                                "where not paid and leased_until < now() returning id"):
            if time.time() < deadline:
                credit(db, bonus)
        time.sleep(2)


def accepts():
    """Answers 202, and takes the seat without a lock 4 s later."""
    def book(guest):
        db = connect()
        if not sql(db, "select guest from seats"):
            sql(db, "insert into seats values (%s)", guest)

    def handle(db, path, body):
        threading.Timer(4, book, [path]).start()
        return 202, {}

    serve(handle, threads=True)


def conflicts():
    """A duplicate waits for the original, undoes work that it has not done, and answers 409."""
    def handle(db, path, body):
        if sql(db, "insert into settings values ('claimed') on conflict do nothing"):
            credit(db, 1)
            return 200, {}
        time.sleep(2)
        if sql(db, "select id from bonuses where paid"):
            return 200, {}
        sql(db, "insert into accounts values (2, -100)")
        return 409, {}

    serve(handle, threads=True)


globals()[sys.argv[1]]()
