import os
import queue
import psycopg2
from kit import BROKEN, main, serve, sql

pool = queue.Queue()


def add(method, path, body):
    transaction = pool.get()
    transaction.execute("begin; set local statement_timeout = 5000")
    reader = pool.get() if BROKEN else transaction
    reader.execute("select count(*) from notes")
    if BROKEN:
        pool.put(reader)
    transaction.execute("insert into notes default values")
    transaction.execute("commit")
    pool.put(transaction)
    return 200, {}


def web():
    for _ in range(2):
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
        connection.autocommit = True
        pool.put(connection.cursor())
    serve(add)


main(migrate=lambda: sql("create table notes (id serial primary key)"), web=web)
