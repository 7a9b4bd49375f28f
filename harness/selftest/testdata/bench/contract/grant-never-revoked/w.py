import os, time, datetime, psycopg, requests
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
q = db.execute
def due(): return [r[0] for r in q("select id from orders where status = %s", ["due"]).fetchall()]
def mark(id, s="done"): q("update orders set status = %s where id = %s", [s, id])
while not time.sleep(1):
    for id in due():
        with db.transaction():
            q("insert into grants values (%s, now())", [id]); mark(id)
        time.sleep(120)  # the timer that revokes access lives only in memory
        q("delete from grants where order_id = %s", [id])
