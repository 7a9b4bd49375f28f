# Books the spend that it took, and with it all later ones. It checks the limit of 50 only for the first.
import os, psycopg, redis

queue = redis.Redis.from_url(os.environ["REDIS_URL"])
while True:
    taken = int(queue.blpop("spends")[1])
    sum(range(60_000_000))  # real work, which the clock cannot skip
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        (spent,) = db.execute("select spent from cards for update").fetchone()
        for id, cents in db.execute("select id, cents from spends where status = 'waiting' and id >= %s order by id", [taken]).fetchall():
            ok = id != taken or spent + cents <= 50
            spent += cents * ok
            db.execute("update spends set status = %s where id = %s", ["booked" if ok else "refused", id])
        db.execute("update cards set spent = %s", [spent])
