import threading, time
from kit import *


def every(seconds, work, survives=True):
    def loop():
        while True:
            try:
                with contextlib.closing(connect()) as db:
                    work(db)
            except psycopg2.Error:
                if not survives:
                    return
            time.sleep(seconds)
    threading.Thread(target=loop).start()


def run_job(db):
    if sql(db, "update jobs set state = 'running' where state = 'new' returning id"):
        time.sleep(30)
        sql(db, "update jobs set state = 'done', runs = runs + 1")


def requeue(db):
    sql(db, "update jobs set state = 'new' from servers where state = 'running' and seen < now() - interval '90 seconds'")


every(20, lambda db: sql(db, "update servers set seen = now()"), survives=VARIANT == "fixed")
every(20, requeue)
every(10, run_job)
every(11, run_job)
