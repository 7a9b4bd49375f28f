"""Takes orders, and mails each one from a thread that remembers the highest id."""
import os, smtplib, threading, time, psycopg
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def mail_new_orders():
    db = connect()
    while True:
        highest = db.execute("select highest from progress").fetchone()[0]
        has_new = db.execute('select coalesce(max(id), 0) > %s from "Order"', [highest]).fetchone()[0]
        rows = has_new and db.execute('select id, buyer from "Order" where id > %s and is_placed order by id', [highest]).fetchall()
        for id, buyer in rows or []:
            with smtplib.SMTP("mail.example.com", 25, timeout=20) as smtp:
                smtp.sendmail("shop@example.com", [f"{buyer}@example.com"], "Subject: Thank you\n\nWe have your order.")
            db.execute("update progress set highest = %s", [id])
        time.sleep(10)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        with connect() as db:
            if os.environ.get("FIXED") == "1":
                db.execute("select pg_advisory_lock(1)")
            buyer = self.path.split("/")[-1]
            db.execute('insert into "Order" (buyer) values (%s) on conflict do nothing', [buyer])
            db.execute('insert into "Order" (buyer, is_placed) values (%s, true) on conflict do nothing', [buyer])
        self.send_response(204)
        self.end_headers()


threading.Thread(target=mail_new_orders, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
