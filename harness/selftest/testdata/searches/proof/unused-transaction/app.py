import os
import queue
import psycopg2
from kit import main, serve, sql

pool = queue.Queue()


def add(method, path, body):
    transaction = pool.get()
    transaction.execute("begin")
    other = pool.get()
    other.execute("insert into t values ('x')")
    pool.put(other)
    transaction.execute("commit")
    pool.put(transaction)
    return 200, {}


def web():
    for _ in range(2):
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
        connection.autocommit = True
        pool.put(connection.cursor())
    serve(add)


main(migrate=lambda: sql("create table t (v text)"), web=web)
