import http.server, smtplib, uuid
from kit import *


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        token = uuid.uuid4().hex
        with contextlib.closing(connect()) as db, transaction(db), smtplib.SMTP("mail.example", timeout=10) as mail:
            [(guest,)] = sql(db, "insert into guests (token) values (%s) returning id", token)
            mail.sendmail("shop@example.com", "ann@example.com", f"Subject: Bonus\n\nhttps://shop.example/bonus?t={token}")
        self.reply(200, {"guest": {"id": guest}}, cookie=f"guest={guest}; Max-Age=3600")

    def do_GET(self):
        guest = self.headers.get("Cookie", "guest=0").split("=")[1]
        lock = "for update" if VARIANT == "fixed" else ""
        with contextlib.closing(connect()) as db, transaction(db):
            is_valid = sql(db, f"select id from guests where id = %s and token = %s and not used {lock}",
                           guest, self.path.split("=")[1])
            if is_valid:
                sql(db, "update guests set used = true, cents = cents + 500 where id = %s", guest)
        self.reply(200 if is_valid else 410, {})

    def reply(self, status, value, cookie=None):
        self.send_response(status)
        if cookie:
            self.send_header("Set-Cookie", cookie)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())


http.server.ThreadingHTTPServer(("0.0.0.0", 3000), Handler).serve_forever()
