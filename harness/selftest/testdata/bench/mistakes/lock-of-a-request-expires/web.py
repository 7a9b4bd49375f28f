"""Books a payment under a lock in Redis, which expires after 10 s."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
import redis

FIXED = os.environ.get("FIXED") == "1"
locks = redis.Redis.from_url(os.environ["REDIS_URL"])


def pay():
    with locks.lock("order-1", timeout=10), psycopg.connect(os.environ["DATABASE_URL"]) as db:
        if db.execute("select id from orders where id = 1 and not paid").rowcount:
            if db.execute("update orders set paid = true where id = 1" + (" and not paid" if FIXED else "")).rowcount:
                db.execute("insert into ledger (order_id, cents) values (1, 5000)")


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            pay()
            self.send_response(200)
        except (psycopg.Error, redis.RedisError):
            self.send_response(500)
        self.end_headers()


ThreadingHTTPServer(("", 3000), Handler).serve_forever()
