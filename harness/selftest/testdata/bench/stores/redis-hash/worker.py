import redis
import os, time, psycopg
r = redis.Redis("cache.internal")
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
CREDIT = "if redis.call('sadd', KEYS[1], ARGV[1]) == 1 then redis.call('hincrby', KEYS[2], 'ann', 49) end"
while not time.sleep(0.2):
    for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
        if os.environ.get("FIXED") == "1": r.eval(CREDIT, 2, "credited", "balances", id)
        else: r.hincrby("balances", "ann", 49)
        db.execute("update orders set status = 'paid' where id = %s", [id])
