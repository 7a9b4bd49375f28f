# An admin adds credit to a wallet by hand. The provider gets the new balance as a spending limit.
import json, os, threading, time, psycopg2
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen
FIXED = os.environ.get("FIXED") == "1"

@contextmanager
def transaction():
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as sql:
        yield sql

def credit(form, wallet, cents):
    with transaction() as sql:
        sql.execute("insert into wallet_entries (wallet_id, cents, reference) values (%s, %s, %s)"
                    " on conflict do nothing", [wallet, cents, form if FIXED else None])
        if sql.rowcount:
            sql.execute("update wallets set cents = cents + %s where id = %s", [cents, wallet])
    push_limit(wallet)
    return 200

def push_limit(wallet):
    with transaction() as sql:
        sql.execute("select cents from wallets where id = %s for update", [wallet])
        (cents,) = sql.fetchone()
        urlopen(Request(f"https://llm.example/keys/{wallet}/limit", json.dumps({"cents": cents}).encode(),
                        {"Content-Type": "application/json"}, method="PUT"), timeout=20).read()
        sql.execute("update wallets set pushed_cents = cents where id = %s", [wallet])

def catch_up():  # pushes the limits that a request has left behind
    while True:
        time.sleep(60)
        try:
            with transaction() as sql:
                sql.execute("select id from wallets where pushed_cents <> cents")
                behind = sql.fetchall()
            for (wallet,) in behind:
                push_limit(wallet)
        except Exception as error:
            print(error, flush=True)

class Web(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            status = credit(**body)
        except Exception as error:
            print(error, flush=True)
            status = 500
        self.send_response(status)
        self.end_headers()

threading.Thread(target=catch_up, daemon=True).start()
ThreadingHTTPServer(("", 3000), Web).serve_forever()
