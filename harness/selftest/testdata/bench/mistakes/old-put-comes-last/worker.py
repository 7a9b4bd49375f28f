import json, os, time, urllib.request, psycopg
FIXED = os.environ.get("FIXED") == "1"


def call(method, url, body, key=None):
    headers = {"Content-Type": "application/json", **({"Idempotency-Key": key} if key else {})}
    urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), headers, method=method), timeout=30).read()


def work(db, id):
    plans = ["trial", "pro"]
    for plan in plans:
        try:
            call("PUT", f"https://crm.example/users/{id}", {"plan": plan})
        except OSError:
            if FIXED:
                raise
            plans.append(plan)
    db.execute("update orders set status = 'done' where id = %s", [id])


while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            while True:
                for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
                    work(db, id)
                time.sleep(60)
    except Exception as error:
        print("trying again after:", error, flush=True)
        time.sleep(60)
