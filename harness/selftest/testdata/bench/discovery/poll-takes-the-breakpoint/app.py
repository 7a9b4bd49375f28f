"""Takes payments, and expires old orders."""
import os, threading, time, psycopg, requests
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def execute(sql, *values):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        db.execute(sql, values)


def expire():
    while True:
        try:
            execute("update orders set status = 'expired' where expires_at < now()")
        except psycopg.Error:
            pass
        time.sleep(1)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        id = int(self.path.split("/")[-1])
        requests.post("https://api.stripe.com/v1/charges", auth=("sk_test_x", ""), timeout=20, headers={"Idempotency-Key": f"order{id}"},
                      data={"amount": 4900, "currency": "eur", "customer": f"cus_{id}"}).raise_for_status()
        time.sleep(1.2)  # renders the receipt
        try:
            execute("update orders set status = 'paid' where id = %s", id)
        except psycopg.Error:
            if os.environ.get("FIXED") == "1":
                raise
        self.send_response(204)
        self.end_headers()


threading.Thread(target=expire, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
