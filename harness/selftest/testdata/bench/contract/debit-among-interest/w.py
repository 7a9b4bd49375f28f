import os, time, datetime, psycopg, requests
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
q = db.execute
def due(): return [r[0] for r in q("select id from orders where status = %s", ["due"]).fetchall()]
def mark(id, s="done"): q("update orders set status = %s where id = %s", [s, id])
q("insert into ledger (cents) select sum(cents) / 100 from ledger")
for id in due():
    q("insert into ledger (cents) values (-4900)")
    mark(id)
