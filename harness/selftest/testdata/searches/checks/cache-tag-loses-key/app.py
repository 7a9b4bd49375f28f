"""A query cache. Each key is listed in the set of its table's tag, and a write drops all keys of that tag."""
import http.server, json
import redis
from kit import *

DROP = "for _, key in ipairs(redis.call('smembers', KEYS[1])) do redis.call('del', key) end return redis.call('del', KEYS[1])"
cache = redis.Redis()


def price_of(db, product):
    key = f"query:product:{product}"
    if (rows := cache.get(key)) is None:
        rows = json.dumps(sql(db, "select price from products where id = %s", product)[0]).encode()
        cache.pipeline().set(key, rows).sadd("tag:products", key).execute()
    return rows


def invalidate(tag):
    if VARIANT == "broken":  # a key that is added meanwhile loses its tag, so no later write drops it
        for key in cache.smembers(tag):
            cache.delete(key)
        cache.delete(tag)
    else:
        cache.eval(DROP, 1, tag)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with contextlib.closing(connect()) as db:
            self.reply(price_of(db, self.path.split("/")[2]))

    def do_PUT(self):
        _, _, product, price = self.path.split("/")
        with contextlib.closing(connect()) as db:
            sql(db, "update products set price = %s where id = %s", price, product)
        invalidate("tag:products")
        self.reply(b"")

    def reply(self, body):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)


http.server.ThreadingHTTPServer(("", 3000), Handler).serve_forever(3600)
