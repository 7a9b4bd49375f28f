import socket, sys, time, urllib.parse
from kit import *


def redis(*words):
    url = urllib.parse.urlsplit(os.environ["REDIS_URL"])
    with socket.create_connection((url.hostname, url.port)) as server:
        server.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
        return server.recv(1024).decode().split("\r\n")


def order(db, path, body):
    with transaction(db):
        sql(db, "insert into orders (id) values (7)")
        redis("RPUSH", "jobs", "7")  # broken: before the commit
    return 200, {}


if sys.argv[1] == "web":
    serve(order)
db = connect()
while sys.argv[1] == "metrics":  # reads the table, but is no consumer
    sql(db, "select count(*) from orders")
    time.sleep(2)
while True:
    time.sleep(15)
    if job := redis("LPOP", "jobs")[1]:
        time.sleep(8)
        if sql(db, "select id from orders where id = %s", job):
            sql(db, "update orders set state = 'done' where id = %s", job)
