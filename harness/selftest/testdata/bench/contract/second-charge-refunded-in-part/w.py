import os, time, datetime, psycopg, requests
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
q = db.execute
def due(): return [r[0] for r in q("select id from orders where status = %s", ["due"]).fetchall()]
def mark(id, s="done"): q("update orders set status = %s where id = %s", [s, id])
def post(p, key, **d):
    r = requests.post("https://api.stripe.com/v1/" + p, data=d, headers={"Idempotency-Key": key}, timeout=20); r.raise_for_status(); return r.json()
for id in due():
    try: post("charges", f"o-{id}", amount=4900, currency="usd")
    except OSError:
        first = post("charges", f"o-{id}", amount=4900, currency="usd")
        post("refunds", f"r-{id}", charge=first["id"], amount=49)  # dollars for cents
        post("charges", f"again-{id}", amount=4900, currency="usd")
    mark(id)
