import os, flask, psycopg, requests
app = flask.Flask(__name__)
def connect(): return psycopg.connect(os.environ["DATABASE_URL"])
def charge(cents, key, **more):
    return requests.post("https://api.stripe.com/v1/charges", {"amount": cents, "currency": "eur", "source": "tok_visa", **more}, headers={"Idempotency-Key": key}, timeout=20)

# Ann and Bob give to one pot. Later each asks to settle it, which books all that is new in one voucher.
@app.post("/pots/<pot>/give/<who>")
def give(pot, who):
    charge(4900, f"give-{pot}-{who}", description=who).raise_for_status()
    with connect() as db:
        db.execute("update pots set cents = cents + 4900, givers = array(select unnest(givers || %s::text) order by 1) where id = %s and not %s = any(givers)", [who, pot, who])
    return "ok"
@app.post("/pots/<pot>/settle")
def settle(pot):
    with connect() as db:
        total, = db.execute("select cents from pots where id = %s for update", [pot]).fetchone()
        done, = db.execute("select coalesce(sum(cents), 0) from vouchers where pot = %s", [pot]).fetchone()
        if total > done:
            db.execute("insert into vouchers (pot, cents) values (%s, %s)", [pot, total - done])
    return "ok"
app.run(port=8000)
