"""Takes orders, and mails each one from a thread that remembers the highest id."""
import os, smtplib, threading, time, psycopg
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def mail_new_orders():
    db = connect()
    while True:
        for id, buyer in db.execute('select id, buyer from "Order" where id > (select highest from progress) order by id').fetchall():
            with smtplib.SMTP("mail.example.com", 25, timeout=20) as smtp:
                smtp.sendmail("shop@example.com", [f"{buyer}@example.com"], "Subject: Thank you\n\nWe have your order.")
            db.execute("update progress set highest = %s", [id])
        time.sleep(10)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        with connect() as db:
            if os.environ.get("FIXED") == "1":
                db.execute("select pg_advisory_lock(1)")
            db.execute('insert into "Order" (buyer) values (%s) on conflict do nothing', [self.path.split("/")[-1]])
        self.send_response(204)
        self.end_headers()


threading.Thread(target=mail_new_orders, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
