from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
import json, os, sqlite3


def handle(event):
    db = sqlite3.connect("shop.db")
    if db.execute("insert or ignore into events values (?)", [event["id"]]).rowcount:
        if os.environ.get("FIXED") != "1":
            db.commit()
        db.execute("update members set credits = credits + 100 where id = ?", [event["member"]])
    db.commit()
    db.close()


class Hook(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        try:
            status = handle(json.loads(body)) or 200
        except Exception:
            status = 500
        self.send_response(status)
        self.end_headers()


ThreadingHTTPServer(("", 3000), Hook).serve_forever(10**6)
