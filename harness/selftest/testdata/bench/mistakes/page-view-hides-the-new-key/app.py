"""Counts a page view, and charges an order."""
import json, os, uuid, psycopg, requests
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FIXED = os.environ.get("FIXED") == "1"


def handle(db, ref, customer, cents):
    if not FIXED:
        db.execute("insert into page_views (path) values ('/checkout')")
    if db.execute("select from orders where ref = %s", [ref]).rowcount:
        return
    requests.post("https://api.stripe.com/v1/charges", auth=("sk_test_x", ""), timeout=10,
                  headers={"Idempotency-Key": ref if FIXED else str(uuid.uuid4())},
                  data={"amount": cents, "currency": "eur", "customer": f"cus_A{customer}"}).raise_for_status()
    db.execute("insert into orders values (%s, %s) on conflict do nothing", [ref, cents])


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
