import os, time, datetime, psycopg, requests
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
q = db.execute
def due(): return [r[0] for r in q("select id from orders where status = %s", ["due"]).fetchall()]
def mark(id, s="done"): q("update orders set status = %s where id = %s", [s, id])
q("update jobs set status = 'running' where kind = 'cleanup'")
q("update jobs set status = 'idle' where kind = 'cleanup'")
for id, n in q("update jobs set status = 'running' where status = 'due' returning id, n").fetchall():
    requests.get(f"https://api.example.com/reports/{n}", timeout=20).raise_for_status()
    q("update jobs set status = 'done' where id = %s", [id])
