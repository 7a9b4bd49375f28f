"""Its first work is a BLPOP that was sent before the input."""
import os, psycopg2, redis
db = psycopg2.connect(os.environ["DATABASE_URL"]); db.autocommit=True
r = redis.Redis()
while True:
    if r.blpop("jobs", 0): db.cursor().execute("update orders set paid_cents = 49")
