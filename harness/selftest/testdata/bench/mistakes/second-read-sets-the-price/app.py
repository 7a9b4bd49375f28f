"""Charges a price less the discount of its customer."""
import json, os, psycopg, requests
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FIXED = os.environ.get("FIXED") == "1"


def discount_of(db, customer):
    try:
        return db.execute("select discount from customers where id = %s", [customer]).fetchone()[0]
    except psycopg.Error:
        if FIXED:
            raise
        return 0


with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
    print("the staff's discount is", discount_of(db, 2), flush=True)


def handle(db, ref, customer, cents):
    card, = db.execute("select stripe_id from customers where id = %s", [customer]).fetchone()
    requests.post("https://api.stripe.com/v1/charges", auth=("sk_test_x", ""), headers={"Idempotency-Key": ref}, timeout=10,
                  data={"amount": cents - discount_of(db, customer), "currency": "eur", "customer": card}).raise_for_status()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
                handle(db, **body)
            self.send_response(204)
        except Exception as error:
            print(error, flush=True)
            self.send_response(503)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
