import http.server, select, sys, urllib.request
from kit import *


def record(db, name):
    return sql(db, "insert into topups values (%s) on conflict do nothing", name)


def credit(db):
    sql(db, "update accounts set cents = cents + 100")


def is_known(db, name):
    try:
        return sql(db, "select from topups where name = %s", name)
    except psycopg2.Error:
        if VARIANT != "fails-open":
            raise


def lock(db, name):
    return sql(db, """insert into locks values (%s, now() + interval '10 seconds') on conflict (name)
                      do update set until = excluded.until where locks.until < now()""", name)


def top_up(db, name, has_left):
    if VARIANT == "no-check":
        credit(db)
    elif VARIANT in ("checks-first", "fails-open", "lock-expires"):
        if VARIANT == "lock-expires" and not lock(db, name):
            return 409
        if not is_known(db, name):
            credit(db)
            record(db, name)
    elif VARIANT == "cancels":
        if record(db, name) and not has_left():
            credit(db)
    elif VARIANT == "needs-receipt":
        record(db, name)
    elif VARIANT == "trusts-check":
        if not is_known(db, name):
            with transaction(db):
                credit(db)
                record(db, name)
    elif not is_known(db, name):
        with transaction(db):
            if record(db, name):
                credit(db)
    return 200


def forward(path):
    while True:
        with contextlib.suppress(TimeoutError):
            return urllib.request.urlopen("http://localhost:3000" + path, b"", timeout=20).status


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        _, route, name = self.path.split("/")
        status = 200
        if sys.argv[1] == "shop":
            status = forward(self.path)
        else:
            with contextlib.closing(connect()) as db:
                if route in ("topups", "webhooks"):
                    status = top_up(db, name, lambda: select.select([self.connection], [], [], 0)[0])
                elif is_known(db, name) and VARIANT == "needs-receipt":
                    credit(db)
        self.send_response(status)
        self.end_headers()


http.server.ThreadingHTTPServer(("", 4000 if sys.argv[1] == "shop" else 3000), Handler).serve_forever(600)
