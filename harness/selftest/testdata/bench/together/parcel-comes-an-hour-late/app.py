"""Takes payments and cancellations, and ships each order an hour after its payment."""
import os, threading, time, psycopg, requests
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def execute(sql, *values):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        return db.execute(sql, values).rowcount


def pay(id):
    is_marked = execute("update orders set status = 'taken', marked_at = now() where id = %s and status <> 'cancelled'", id)
    if not is_marked and os.environ.get("FIXED") == "1":
        return 409
    charge = requests.post("https://api.stripe.com/v1/charges", auth=("sk_test_x", ""), timeout=20, headers={"Idempotency-Key": f"order{id}"},
                           data={"amount": 4900, "currency": "eur", "customer": f"cus_{id}"})
    if charge.status_code in (400, 402):
        execute("update orders set status = 'open' where id = %s and status = 'taken'", id)
        return 402
    charge.raise_for_status()
    return 204


def cancel(id):
    return 204 if execute("update orders set status = 'cancelled' where id = %s and status <> 'taken'", id) else 409


def ship():
    while True:
        execute("""insert into parcels select id, 4900 from orders
                   where status = 'taken' and marked_at < now() - interval '1 hour' on conflict do nothing""")
        time.sleep(600)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        _, action, id = self.path.split("/")
        self.send_response({"pay": pay, "cancel": cancel}[action](int(id)))
        self.send_header("Content-Length", "0")
        self.end_headers()


threading.Thread(target=ship, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
