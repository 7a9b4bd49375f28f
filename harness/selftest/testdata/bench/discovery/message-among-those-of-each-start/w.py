import os, time, datetime, psycopg, requests
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
q = db.execute
def due(): return [r[0] for r in q("select id from orders where status = %s", ["due"]).fetchall()]
def mark(id, s="done"): q("update orders set status = %s where id = %s", [s, id])
def say(t): requests.post("https://hooks.slack.com/services/T0/B0/x", json={"text": t}, timeout=20).raise_for_status()
say(f"worker started at {datetime.datetime.now()}")
for id in due():
    mark(id)
    say(f"please ship order {id}")
