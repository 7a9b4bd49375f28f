import http.server, json, os, psycopg, requests

FIXED = os.environ.get("FIXED") == "1"


def stripe(method, path, **fields):
    where = {"params" if method == "GET" else "data": fields}
    reply = requests.request(method, "https://api.stripe.com/v1/" + path, auth=("sk_test_x", ""), timeout=30, **where)
    reply.raise_for_status()
    return reply.json()


def buy(db, name):
    db.execute("insert into orders (name) values (%s) on conflict do nothing", [name])
    return stripe("POST", "checkout/sessions", mode="payment", success_url="http://localhost:8000/thanks?order=" + name,
                  **{"line_items[0][price]": "price_lamp", "line_items[0][quantity]": 1, "metadata[order]": name})["url"]


def hook(db, event):
    state = {"checkout.session.expired": "expired", "checkout.session.completed": "paid"}.get(event["type"])
    if state:
        db.execute("update orders set state = %s where name = %s", [state, event["data"]["object"]["metadata"]["order"]])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if not FIXED:
            with psycopg.connect(os.environ["DATABASE_URL"]) as db:
                db.execute("update orders set state = 'paid' where name = %s", [self.path.split("=")[1]])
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
