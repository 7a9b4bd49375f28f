# A sign-up that leads to Stripe's page.
import http.server, json, os, psycopg, requests

FIXED = os.environ.get("FIXED") == "1"


def sign_up(db, name):
    if not db.execute("insert into users values (%s) on conflict do nothing", [name]).rowcount and not FIXED:
        return None
    db.execute("insert into teams values (%s) on conflict do nothing", [name])
    db.commit()
    reply = requests.post("https://api.stripe.com/v1/checkout/sessions", auth=("sk_test_x", ""), timeout=30, data={
        "mode": "payment", "success_url": "http://localhost:8000/thanks", "line_items[0][price]": "price_pro", "client_reference_id": name})
    reply.raise_for_status()
    return reply.json()["url"]


def hook(db, event):
    if event["type"] == "checkout.session.completed":
        db.execute("update teams set plan = 'pro' where owner = %s", [event["data"]["object"]["client_reference_id"]])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def do_POST(self):
        _, action, name = self.path.split("/")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=not FIXED) as db:
            url = hook(db, json.loads(body)) if action == "hook" else sign_up(db, name)
        self.send_response(303 if url else 200)
        self.send_header("Location", url or "")
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever(poll_interval=600)
