"""Tops up a wallet."""
import json, os, psycopg
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

FIXED = os.environ.get("FIXED") == "1"


def handle(db, ref, customer, cents):
    balance, = db.execute(
        "insert into wallets values (%s, 0) on conflict (id) do update set id = excluded.id returning cents", [customer]).fetchone()
    db.execute(
        f"""with new as (insert into topups values (%s, %s) on conflict do nothing returning cents)
            update wallets set cents = {"wallets.cents" if FIXED else balance} + new.cents from new where id = %s""",
        [ref, cents, customer])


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
