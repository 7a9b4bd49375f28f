import os, flask, psycopg, requests

app = flask.Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


def charge(cents, key):
    requests.post("https://api.stripe.com/v1/payment_intents", {"amount": cents, "currency": "eur", "confirm": "true"},
                  headers={"Idempotency-Key": key}, timeout=20).raise_for_status()


@app.post("/orders")
def order():
    with connect() as db:
        db.execute("insert into orders (id, cents) values (%s, 4900) on conflict do nothing", [flask.request.form["id"]])
    return "open", 201


@app.post("/orders/<int:id>/pay")
def pay(id):
    with connect() as db:
        status, cents = db.execute("select status, cents from orders where id = %s for update", [id]).fetchone()
        if status == "expired":
            return "expired", 409
        if status == "open":
            charge(cents, f"order-{id}")
            db.execute("update orders set status = 'paid' where id = %s", [id])
    return "paid"


app.run(port=8000)
