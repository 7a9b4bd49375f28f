# An upgrade is charged at once. The webhook of that charge marks the order as paid.
import json, os, psycopg2
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlencode
from urllib.request import Request, urlopen
FIXED = os.environ.get("FIXED") == "1"

@contextmanager
def transaction():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as sql:
        yield sql

def upgrade(body):
    with transaction() as sql:
        sql.execute("insert into orders (id, cents) values (%(order)s, %(cents)s) on conflict do nothing", body)
        if FIXED:  # no charge without an order
            sql.connection.commit()
        form = {"amount": body["cents"], "currency": "usd", "customer": "cus_ann", "metadata[order]": body["order"]}
        urlopen(Request("https://api.stripe.com/v1/charges", urlencode(form).encode(),
                        {"Idempotency-Key": body["order"]}), timeout=20).read()
    return 200

def webhook(event):
    with transaction() as sql:
        sql.execute("update orders set status = 'paid' where id = %(order)s", event)
        return 503 if FIXED and not sql.rowcount else 200

class Web(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            status = webhook(body) if self.path == "/webhook" else upgrade(body)
        except Exception as error:
            print(error, flush=True)
            status = 500
        self.send_response(status)
        self.end_headers()

ThreadingHTTPServer(("", 3000), Web).serve_forever()
