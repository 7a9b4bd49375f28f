"""Migrates in two transactions before it listens. After a crash between them, each start fails."""
import http.server, os, socket, psycopg2

VARIANT = os.environ.get("VARIANT")
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
sql = db.cursor()


def migrate():
    try:
        sql.execute("create table tags (name text)")
    except psycopg2.errors.DuplicateTable:
        if VARIANT == "reports":  # to a local agent
            socket.socket().connect_ex(("127.0.0.1", 8125))
        elif VARIANT != "fixed":
            raise
    sql.execute("insert into migrations values (1)")


class Notes(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        sql.execute("insert into notes values (%s) on conflict do nothing", [self.path])
        self.send_response(204)
        self.end_headers()


sql.execute("select from migrations")
if not sql.rowcount:
    migrate()
http.server.HTTPServer(("", 8000), Notes).serve_forever()
