import os, time, psycopg
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while not time.sleep(0.2):
    for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
        with db.transaction():
            if db.execute("update orders set status = 'paid' where id = %s and status = 'due'", [id]).rowcount:
                db.execute("insert into lease_payments (order_id, cents) values (%s, 4900)", [id])
