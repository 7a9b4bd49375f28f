# Two threads book transfers. A mutex guards the balance, which is enough until a second process starts.
import os, threading, psycopg

mutex = threading.Lock()


def book(db):
    taken = db.execute("update transfers set status = 'taken' where id = (select id from transfers where status = 'new' "
                       "order by id for update skip locked limit 1) returning id, cents").fetchone()
    if taken:
        with mutex:
            balance, = db.execute("select balance from accounts where id = 1").fetchone()
            if os.environ.get("FIXED") == "1":
                db.execute("update accounts set balance = balance - %s where id = 1", [taken[1]])
            else:
                db.execute("update accounts set balance = %s where id = 1", [balance - taken[1]])
            db.execute("update transfers set status = 'done' where id = %s", [taken[0]])
    return taken


def work():
    db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
    db.execute("listen transfers")
    while True:
        if not book(db):
            news = db.notifies()
            next(news)
            news.close()


for _ in range(2):
    threading.Thread(target=work).start()
