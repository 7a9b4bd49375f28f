# A cron command gives up orders that are unpaid after half an hour, and exits. It lists them first, and then changes each.
import os, psycopg

FIXED = os.environ.get("FIXED") == "1"
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
for (id,) in db.execute("select id from orders where status = 'open' and made < now() - interval '30 minutes'").fetchall():
    db.execute("update orders set status = 'expired' where id = %s" + " and status = 'open'" * FIXED, [id])
