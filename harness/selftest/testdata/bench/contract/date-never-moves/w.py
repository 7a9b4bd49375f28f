import os, time, datetime, psycopg, requests
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
q = db.execute
def due(): return [r[0] for r in q("select id from orders where status = %s", ["due"]).fetchall()]
def mark(id, s="done"): q("update orders set status = %s where id = %s", [s, id])
for id in due():
    mark(id)
    q("update subs set paid_until = paid_until + interval '30 days' where id = 1")
