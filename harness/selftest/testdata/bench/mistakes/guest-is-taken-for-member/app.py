"""Saves the orders of members and guests."""
import json, os, psycopg
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FIXED = os.environ.get("FIXED") == "1"


def handle(db, ref, customer, cents):
    if FIXED and customer is None:
        customer = 0
    db.execute("insert into orders (customer, ref, cents) values (%s, %s, %s) on conflict do nothing", [customer, ref, cents])


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
                handle(db, **body)
            self.send_response(204)
        except Exception as error:
            print(error, flush=True)
            self.send_response(503)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
