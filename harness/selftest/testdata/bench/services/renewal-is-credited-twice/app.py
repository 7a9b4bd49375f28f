# Each paid invoice gives 100 credits. Only the first is protected from a repeat.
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


def hook(db, event):
    told = event["data"]["object"]
    if event["type"] == "customer.subscription.deleted" and not stripe("GET", "subscriptions", customer=told["customer"])["data"]:
        db.execute("update accounts set plan = 'free' where customer = %s", [told["customer"]])
    if event["type"] == "invoice.paid":
        is_new = db.execute("insert into credited values (%s) on conflict do nothing", [told["id"]]).rowcount
        if is_new or not FIXED and told["billing_reason"] == "subscription_cycle":
            db.execute("update accounts set plan = 'pro', credits = credits + 100 where customer = %s", [told["customer"]])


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
