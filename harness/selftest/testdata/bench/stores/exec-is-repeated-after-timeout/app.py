"""Tops up a balance in Redis."""
import json, os, threading, redis
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FIXED = os.environ.get("FIXED") == "1"
store = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=5)
lock = threading.Lock()


def handle(ref, customer, cents):
    key = "topup:" + ref
    with lock:
        store.hsetnx(key, "cents", cents)
        if store.hget(key, "booked"):
            return
        for _ in range(1 if FIXED else 3):
            try:
                return store.pipeline().incrby(f"balance:{customer}", cents).hset(key, "booked", 1).execute()
            except redis.TimeoutError:
                pass
        raise TimeoutError()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            handle(**body)
            self.send_response(204)
        except Exception as error:
            print(error, flush=True)
            self.send_response(503)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
