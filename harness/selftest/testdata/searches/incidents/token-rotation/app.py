"""Each refresh replaces the client's refresh token."""
import secrets
from kit import BROKEN, main, serve, sql, txn


def migrate():
    sql("create table tokens (token text primary key, successor text)")


def route(method, path, body):
    new = secrets.token_hex(16)
    if path == ["login"]:
        sql("insert into tokens values (%s)", new)
        return 200, {"token": new}
    with txn() as q:
        rows = q("select successor from tokens where token = %s for update", body["token"])
        if not rows:
            return 401, {}
        successor = rows[0][0]
        if successor is None:
            q("insert into tokens values (%s)", new)
            q("update tokens set successor = %s where token = %s", new, body["token"])
            return 200, {"token": new}
        # Broken: a token is dead once it is replaced, even if the client never got its successor.
        if not BROKEN and q("select 1 from tokens where token = %s and successor is null", successor):
            return 200, {"token": successor}
        return 401, {}


main(migrate=migrate, web=lambda: serve(route))
