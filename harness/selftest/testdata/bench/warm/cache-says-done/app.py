import http.server, os, urllib.request, uuid, psycopg

FIXED = os.environ.get("FIXED") == "1"


def sql(text, *values):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        return db.execute(text, values).rowcount


def charge(key):
    urllib.request.urlopen(urllib.request.Request(
        "https://api.stripe.com/v1/charges", b"amount=4900&currency=eur", {"Idempotency-Key": key}), timeout=20)


done = set()


def order(ref):
    if ref not in done:
        charge(ref if FIXED else str(uuid.uuid4()))
        sql("insert into orders values (%s, 4900) on conflict do nothing", ref)
        done.add(ref)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            order(self.path[1:])
            self.send_response(200)
        except Exception:
            self.send_response(500)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever(poll_interval=60)
