import http.server, os, psycopg

LOCK = " for update" if os.environ.get("FIXED") == "1" else ""
done = set()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        if self.path not in done:
            with psycopg.connect(os.environ["DATABASE_URL"]) as db:
                db.execute("select 1 from payments where id = %s", [self.path])
                db.execute("insert into payments values (%s, 500)", [self.path])
                (balance,) = db.execute("select balance from accounts" + LOCK).fetchone()
                db.execute("update accounts set balance = %s", [balance - 500])
            done.update({self.path} - {"/1"})
        self.send_response(200)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever(poll_interval=60)
