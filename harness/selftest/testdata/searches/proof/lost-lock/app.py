import threading, time
from kit import BROKEN, main, redis, serve, sql, sqs, stripe


def migrate():
    sql("create table bonuses (name text %s)" % ("" if BROKEN else "unique"))


def grant(method, path, body):
    redis("set", "cache:last", "ann")
    if not redis("set", "lock:ann", 1, "nx", "ex", 60):
        return 503, {}
    if not sql("select 1 from bonuses where name = 'ann'"):
        sql("insert into bonuses values ('ann') on conflict do nothing")
    redis("del", "lock:ann")
    return 200, {}


inside = threading.Lock()


def grant_strictly(method, path, body):
    """A request that has met another notices that too late, and gives up however short the hold is."""
    if not inside.acquire(blocking=False):
        grant(method, path, body)
        time.sleep(2)
        return 500, {}
    try:
        return grant(method, path, body)
    finally:
        inside.release()


def handle(event):
    if not redis("get", "seen:" + event):
        sql("insert into bonuses values ('ann') on conflict do nothing")
        redis("set", "seen:" + event, 1)
    return 200, {}


def consume():
    sqs("SendMessage", "events", MessageBody="first")
    while True:
        for message in sqs("ReceiveMessage", "events", WaitTimeSeconds=20).get("Messages", []):
            handle(message["Body"])
            sqs("DeleteMessage", "events", ReceiptHandle=message["ReceiptHandle"])


main(migrate=migrate, web=lambda: serve(grant), strict=lambda: serve(grant_strictly), consume=consume,
     hooks=lambda: serve(lambda method, path, body: handle(body["id"]), 3001),
     customer=lambda: stripe("POST", "/customers", email="ann@example.com"))
