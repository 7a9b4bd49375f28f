"""Charges an order, and saves it. If Stripe refuses, the buyer is told so, and nothing is saved."""
import json, os, psycopg, requests
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FIXED = os.environ.get("FIXED") == "1"


def order(ref, cents):
    key = f"order-{ref}" if FIXED else "order-{ref}"
    charge = requests.post("https://api.stripe.com/v1/charges", {"amount": cents, "currency": "eur", "source": "tok_visa"},
                           headers={"Idempotency-Key": key}, timeout=20)
    if charge.status_code in (400, 402):
        return 402
    charge.raise_for_status()
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("insert into orders (ref, cents) values (%s, %s) on conflict do nothing", [ref, cents])
    return 204


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            self.send_response(order(**json.loads(self.rfile.read(int(self.headers["Content-Length"])))))
        except Exception as error:
            print(error, flush=True)
            self.send_response(503)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
