import http.server, threading, urllib.parse, urllib.request
from kit import *


def stripe(method, path, **fields):
    data = urllib.parse.urlencode(fields).encode() or None
    headers = {"Authorization": "Bearer sk_test_x"}
    request = urllib.request.Request("https://api.stripe.com/v1/" + path, data, headers, method=method)
    return json.load(urllib.request.urlopen(request, timeout=20))


def checkout(mode):
    item = {"line_items[0][price]": "price_" + mode, "line_items[0][quantity]": 1}
    return stripe("POST", "checkout/sessions", mode=mode, customer="cus_ann", success_url="http://localhost:3000/thanks", **item)["url"]


def set_status(db, status, is_careless=False):
    """A paid or cancelled order stays so."""
    sql(db, "update orders set status = %s" + " where status in ('open', 'pending')" * (not is_careless), status)


def on_event(db, kind):
    if kind == "payment_intent.succeeded" and VARIANT != "trusts-page":
        set_status(db, "paid")
    elif kind == "payment_intent.created":
        if VARIANT != "checks-first" or sql(db, "select from orders where status <> 'paid'"):
            set_status(db, "pending", VARIANT in ("last-event-wins", "checks-first"))
    elif kind == "payment_intent.payment_failed" and VARIANT == "cancels-at-decline":
        set_status(db, "cancelled")
    elif kind == "customer.subscription.created":
        sql(db, "update accounts set plan = 'pro'")
    elif kind == "customer.subscription.deleted" and VARIANT != "keeps-plan":
        has_other = VARIANT != "ends-new-plan" and stripe("GET", "subscriptions?customer=cus_ann")["data"]
        sql(db, "update accounts set plan = %s", "pro" if has_other else "free")


def handle(db, path, body):
    if path in ("/buy", "/charge"):
        sql(db, "insert into orders values (1) on conflict do nothing")
    if path == "/buy":
        return checkout("payment")
    if path == "/subscribe":
        return checkout("subscription")
    if path == "/charge":
        stripe("POST", "payment_intents", amount=4900, currency="eur", confirm="true", payment_method="pm_card_visa")
        set_status(db, "pending", VARIANT == "overwrites")
    elif path == "/thanks" and VARIANT == "trusts-page":
        set_status(db, "paid")
    elif path == "/webhooks/stripe":
        on_event(db, json.loads(body)["type"])


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with contextlib.closing(connect()) as db:
            url = handle(db, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))))
        self.send_response(303 if url else 200)
        self.send_header("Location", url or "")
        self.end_headers()

    do_GET = do_POST


if VARIANT == "expires-early":  # although the checkout page still takes the payment
    threading.Timer(1800, lambda: set_status(connect(), "cancelled")).start()
http.server.ThreadingHTTPServer(("", 3000), Handler).serve_forever(600)
