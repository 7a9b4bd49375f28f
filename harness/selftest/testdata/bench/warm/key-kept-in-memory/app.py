import http.server, os, threading, urllib.request, uuid, psycopg

FIXED = os.environ.get("FIXED") == "1"


def sql(text, *values):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        return db.execute(text, values).rowcount


def charge(key):
    urllib.request.urlopen(urllib.request.Request(
        "https://api.stripe.com/v1/charges", b"amount=4900&currency=eur", {"Idempotency-Key": key}), timeout=20)


keys = {}


def order(ref):
    key = ref if FIXED else keys.get(ref) or str(uuid.uuid4())
    charge(key)
    keys[ref] = key
    sql("insert into orders values (%s, 4900) on conflict do nothing", ref)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            order(self.path[1:])
            self.send_response(200)
        except Exception:
            self.send_response(500)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever(poll_interval=60)
