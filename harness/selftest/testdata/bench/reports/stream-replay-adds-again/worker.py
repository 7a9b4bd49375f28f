# Moves usage records from a Redis stream into PostgreSQL.
import os, psycopg2, redis
FIXED = os.environ.get("FIXED") == "1"
db = psycopg2.connect(os.environ["DATABASE_URL"])
stream = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
try:
    stream.xgroup_create("usage", "recorders", "0", mkstream=True)
except redis.ResponseError as error:
    if "BUSYGROUP" not in str(error):
        raise

def read(position, block=None):
    found = stream.xreadgroup("recorders", "recorder", {"usage": position}, count=50, block=block)
    return found[0][1] if found else []

while True:
    for entry, usage in read("0") or read(">", block=30000):  # first what was read before, but not acknowledged
        with db, db.cursor() as sql:
            sql.execute("insert into usage_logs values (%(request)s, %(user)s, %(cents)s) on conflict do nothing", usage)
            if sql.rowcount or not FIXED:
                sql.execute("insert into budget_usages values (%(user)s, %(cents)s) on conflict (username)"
                            " do update set used_cents = budget_usages.used_cents + excluded.used_cents", usage)
        stream.xack("usage", "recorders", entry)
