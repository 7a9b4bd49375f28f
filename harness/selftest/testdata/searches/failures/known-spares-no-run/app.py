import sys, time
from kit import *


def handle(db, path, body):
    if path == "/transfer":
        with transaction(db):
            sql(db, "update checking set cents = cents - 50")
            sql(db, "update savings set cents = cents + 50")
    else:  # two reads without a snapshot
        a = sql(db, "select cents from checking")[0][0]
        b = sql(db, "select cents from savings")[0][0]
        sql(db, "insert into statements values (%s)", a + b)
    return 200, {}


def work(db):
    while True:
        sql(db, "update statements set sent = true where not sent")
        time.sleep(10)


work(connect()) if sys.argv[1:] else serve(handle)
