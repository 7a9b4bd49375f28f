"""Charges a card and saves the order. If the database refuses the order, it refunds the whole charge."""
import json, os, uuid, psycopg2
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl
from urllib.request import Request, urlopen


def mollie(path, cents, **fields):
    body = json.dumps({"amount": {"currency": "EUR", "value": f"{cents / 100:.2f}"}, **fields}).encode()
    headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
    return json.load(urlopen(Request("https://api.mollie.com/v2/" + path, body, headers), timeout=20))


def buy(db, sql, form):
    cents = int(form["cents"])
    payment = mollie("payments", cents, description=form["ref"], sequenceType="recurring", customerId="cst_ann", mandateId="mdt_card")
    if payment["status"] != "paid":
        return 402, {"error": "declined"}
    try:
        sql.execute("insert into orders values (%s, %s, %s)", [form["ref"], cents, payment["id"]])
    except psycopg2.Error:
        mollie(f"payments/{payment['id']}/refunds", cents)
        raise
    db.commit()
    return 200, {"ref": form["ref"]}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        try:
            with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db:
                status, reply = buy(db, db.cursor(), form)
        except Exception as error:
            print(error, flush=True)
            status, reply = 500, {"error": "try again"}
        body = json.dumps(reply).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 3000), Handler).serve_forever(poll_interval=60)
