# A monthly plan. It notes that a customer wants to cancel, but only the fixed program hears of the end.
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
    if event["type"] not in ("checkout.session.completed", "customer.subscription.updated", "customer.subscription.deleted" if FIXED else ""):
        return
    customer = event["data"]["object"]["customer"]
    db.execute("select from accounts where customer = %s for update", [customer])
    running = stripe("GET", "subscriptions", customer=customer)["data"]
    plan = "pro" if any(each["status"] in ("active", "trialing", "past_due") for each in running) else "free"
    db.execute("update accounts set plan = %s, leaves = %s where customer = %s", [plan, any(each["cancel_at_period_end"] for each in running), customer])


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
