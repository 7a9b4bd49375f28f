"""Templates in PostgreSQL, cached in Redis for a week."""
from kit import BROKEN, main, redis, serve, sql


def migrate():
    sql("create table templates (id int primary key, text text not null, version int not null default 1)")
    sql("insert into templates values (1, 'old')")


def quietly(*words):
    try:
        return redis(*words)
    except OSError:
        return None


def route(method, path, body):
    key = "template:" + path[1]
    if method == "PUT":
        sql("update templates set text = %s, version = version + 1 where id = %s", body["text"], path[1])
        if BROKEN:
            quietly("DEL", key)  # Broken: if this fails, the old text stays in the cache.
        return 200, {}
    if not BROKEN:  # each version has its own key, so nothing needs to be deleted
        key += ":%d" % sql("select version from templates where id = %s", path[1])[0]
    text = quietly("GET", key)
    if text is None:
        (text,), = sql("select text from templates where id = %s", path[1])
        quietly("SET", key, text, "EX", 7 * 86400)
    return 200, {"text": text}


main(migrate=migrate, web=lambda: serve(route))
