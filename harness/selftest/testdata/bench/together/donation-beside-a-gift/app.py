"""Takes donations, and sells gifts. Only Stripe knows of a donation."""
import os, psycopg, requests
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def charge(cents, key):
    requests.post("https://api.stripe.com/v1/charges", auth=("sk_test_x", ""), timeout=20, headers={"Idempotency-Key": key},
                  data={"amount": cents, "currency": "eur", "customer": "cus_" + key}).raise_for_status()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        _, kind, id = self.path.split("/")
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            db.execute("update visits set count = count + 1")
            if kind == "donations":
                charge(500, f"donation{id}")
            else:
                charge(4900, f"gift{id}")
                db.execute("insert into gifts values (%s, 4900, 'paid') on conflict do nothing", [id])
        self.send_response(204)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
