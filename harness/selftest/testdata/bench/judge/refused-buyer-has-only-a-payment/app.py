# Two buyers have the same single-use voucher in their carts. The shop charges first, and checks the voucher again only after that.
import os, flask, psycopg, requests

FIXED = os.environ.get("FIXED") == "1"
app = flask.Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


@app.post("/carts/<buyer>")
def fill(buyer):
    with connect() as db:
        free = db.execute("select code from vouchers where code = %s and not used", [flask.request.form["voucher"]]).fetchone()
        db.execute("insert into carts values (%s, %s, %s) on conflict do nothing", [buyer, free and free[0], 3900 if free else 4900])
    return "filled"


@app.post("/carts/<buyer>/order")
def order(buyer):
    with connect() as db:
        voucher, cents = db.execute("select voucher, cents from carts where buyer = %s for update", [buyer]).fetchone()
        take = lambda: not voucher or db.execute("update vouchers set used = true where code = %s and not used", [voucher]).rowcount
        if FIXED and not take():
            return "This voucher has been used", 409
        requests.post("https://api.stripe.com/v1/payment_intents", {"amount": cents, "currency": "eur", "confirm": "true"},
                      headers={"Idempotency-Key": f"cart-{buyer}"}, timeout=20).raise_for_status()
        db.execute("insert into payments values (%s, %s)", [buyer, cents])
        if not FIXED and not take():
            return "This voucher has been used", 409
        db.execute("insert into orders values (%s, %s)", [buyer, cents])
    return "ordered"


app.run(port=8000)
