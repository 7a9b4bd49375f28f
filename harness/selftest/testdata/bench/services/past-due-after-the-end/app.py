# A monthly plan.
import http.server, json, os, psycopg, requests

FIXED = os.environ.get("FIXED") == "1"


def stripe(method, path, **fields):
    where = {"params" if method == "GET" else "data": fields}
    reply = requests.request(method, "https://api.stripe.com/v1/" + path, auth=("sk_test_x", ""), timeout=30, **where)
    reply.raise_for_status()
    return reply.json()


def subscribe(db, name):
    customer, = db.execute("select customer from accounts where name = %s", [name]).fetchone()
    return stripe("POST", "checkout/sessions", mode="subscription", customer=customer, success_url="http://localhost:8000/thanks",
                  **{"line_items[0][price]": "price_pro", "line_items[0][quantity]": 1})["url"]


def hook(db, event):  # past_due keeps access, as a grace period
    o = event["data"]["object"]
    status = {"invoice.paid": "active", "invoice.payment_failed": "past_due", "customer.subscription.deleted": "canceled"}.get(event["type"])
    if status == "canceled" and stripe("GET", "subscriptions", customer=o["customer"])["data"]: return
    if status: db.execute("update accounts set plan = %s where customer = %s", [status, o["customer"]])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def do_POST(self):
        _, action, name = self.path.split("/")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with psycopg.connect(os.environ["DATABASE_URL"]) as db:
            url = hook(db, json.loads(body)) if action == "hook" else globals()[action](db, name)
        self.send_response(303 if url else 200)
        self.send_header("Location", url or "")
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever(poll_interval=600)
