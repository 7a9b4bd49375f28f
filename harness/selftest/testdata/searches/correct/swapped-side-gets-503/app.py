"""A correct shop. It answers 503 to the notice of a payment that comes before its order, so a search must retry that side."""
import contextlib, http.server, os, psycopg2


class Shop(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db, db.cursor() as sql:
            if self.path == "/order":
                sql.execute("insert into orders values (1, 'new') on conflict do nothing")
                status = 200
            else:
                sql.execute("update notices set count = count + 1")
                sql.execute("update orders set status = 'paid'")
                status = 200 if sql.rowcount else 503
        self.send_response(status)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 3000), Shop).serve_forever(poll_interval=60)
