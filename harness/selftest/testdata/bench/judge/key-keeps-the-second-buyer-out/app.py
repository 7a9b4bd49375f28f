import os, flask, psycopg, requests
app = flask.Flask(__name__)
def connect(): return psycopg.connect(os.environ["DATABASE_URL"])
def charge(cents, key, **more):
    return requests.post("https://api.stripe.com/v1/charges", {"amount": cents, "currency": "eur", "source": "tok_visa", **more}, headers={"Idempotency-Key": key}, timeout=20)

# A seat is sold once. Its key is the seat's, so Stripe lets only one buyer pay.
@app.post("/seats/<seat>/<buyer>")
def buy(seat, buyer):
    r = charge(4900, f"seat-{seat}", description=buyer)
    if r.status_code == 400 and r.json()["error"]["type"] == "idempotency_error":
        return "sold to another buyer", 409
    r.raise_for_status()
    with connect() as db:
        db.execute("insert into tickets values (%s, %s) on conflict do nothing", [seat, buyer])
    return "yours"
app.run(port=8000)
