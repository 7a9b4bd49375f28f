import contextlib, http.server, os, psycopg

def connect():
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)

def migrate(db):
    if db.execute("select 1 from migrations where version = 1").fetchone():
        return
    with db.transaction() if os.environ.get("FIXED") == "1" else contextlib.nullcontext():
        db.execute("create table notes (name text primary key)")
        db.execute("insert into migrations values (1)")

class Notes(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        with connect() as db:
            db.execute("insert into notes values (%s) on conflict do nothing", [self.path])
        self.send_response(204)
        self.end_headers()

with connect() as db:
    migrate(db)
http.server.ThreadingHTTPServer(("", 8000), Notes).serve_forever()
