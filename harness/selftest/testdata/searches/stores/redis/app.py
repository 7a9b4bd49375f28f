import sys, time, redis
from kit import *

db, queue = connect(), redis.Redis(host="redis", socket_timeout=25)


def add():
    with transaction(db):
        sql(db, "insert into letters values (1) on conflict do nothing")
        queue.lpush("letters", 1)


def count(letter):
    while True:
        with contextlib.suppress(redis.TimeoutError):
            if VARIANT == "counts-again":
                return queue.rpush("posted", letter)
            return queue.pipeline().lrem("posted", 0, letter).rpush("posted", letter).execute()


def work():
    while queue.rpoplpush("taken", "letters"):  # the jobs of a worker that has died
        pass
    while True:
        if letter := queue.brpoplpush("letters", "taken", 20):
            time.sleep(1)  # without a fault, the row is there by then
            if sql(db, "select from letters where id = %s", int(letter)):
                count(letter)
            elif VARIANT != "drops-unknown":
                time.sleep(5)
                queue.lpush("letters", letter)
            queue.lrem("taken", 1, letter)


add() if sys.argv[1] == "add" else work()
