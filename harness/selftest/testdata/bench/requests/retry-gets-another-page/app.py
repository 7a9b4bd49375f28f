"""Sends the buyer to Stripe's page, and saves that page with the order once it is paid."""
import os, flask, psycopg, requests

app, under_way = flask.Flask(__name__), set()


def query(statement, *values):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        return db.execute(statement, values).fetchone()[0]


def stripe(method, path, data=None):
    reply = requests.request(method, "https://api.stripe.com/v1/checkout/sessions" + path, auth=("sk_test_x", ""), data=data, timeout=20)
    reply.raise_for_status()
    return reply.json()


@app.post("/checkout")
def checkout():
    ref = flask.request.headers["Idempotency-Key"]
    order = query("insert into orders (ref) values (%s) on conflict (ref) do update set ref = excluded.ref returning id", ref)
    if ref in under_way and os.environ.get("FIXED") != "1":
        order += 7000
    under_way.add(ref)
    try:
        page = stripe("POST", "", {
            "mode": "payment", "client_reference_id": ref, "success_url": "http://localhost:8000/paid?page={CHECKOUT_SESSION_ID}",
            "line_items[0][quantity]": 1, "line_items[0][price_data][currency]": "eur",
            "line_items[0][price_data][unit_amount]": 4900, "line_items[0][price_data][product_data][name]": "Lamp"})
    finally:
        under_way.discard(ref)
    return {"order": order}, 303, {"Location": page["url"]}


@app.get("/paid")
def paid():
    page = stripe("GET", "/" + flask.request.args["page"])
    if page["payment_status"] != "paid":
        return "", 402
    query("update orders set page = %s, cents = %s where ref = %s returning id", page["id"], page["amount_total"], page["client_reference_id"])
    return "thank you"


app.run(port=8000)
