import os, time, psycopg
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while not time.sleep(0.2):
    for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
        with db.transaction():
            if db.execute("update orders set status = 'paid' where id = %s and status = 'due'", [id]).rowcount:
                db.execute("insert into wallets values (7, 49) on conflict (id) do update set balance = wallets.balance + 49")
