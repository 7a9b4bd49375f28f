# Books the deposits that are there at its start, and each one that is announced. After an error it waits for a quarter of an hour.
import os, select, time
import psycopg

FIXED = os.environ.get("FIXED") == "1"
todo = []


def connect(listens):
    db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
    db.add_notify_handler(lambda news: todo.append(int(news.payload)))
    if listens:
        db.execute("listen deposits")
        todo.extend(id for (id,) in db.execute("select id from deposits where status = 'new'"))
    return db


db = connect(True)
while True:
    try:
        while todo:
            with db.transaction():
                for (cents,) in db.execute("update deposits set status = 'booked' where id = %s and status = 'new' returning cents", [todo[0]]).fetchall():
                    db.execute("update accounts set cents = cents + %s where id = 1", [cents])
            todo.pop(0)
        select.select([db.fileno()], [], [])
        db.execute("select 1")
    except psycopg.Error:
        db.close()
        time.sleep(900)
        db = connect(False)
        if FIXED or not db.execute("select from deposits where id = any(%s) and status = 'new'", [todo]).rowcount:
            db = connect(True)  # otherwise it first finishes its deposit, and forgets this
