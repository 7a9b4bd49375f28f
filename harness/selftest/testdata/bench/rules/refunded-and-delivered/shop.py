# A headless shop. Stripe's webhook turns the paid checkout into an order. Deleting a variant takes it out of all checkouts.
import os, flask, psycopg, stripe

stripe.api_key = os.environ["STRIPE_KEY"]
app = flask.Flask(__name__)


def connect():
    return psycopg.connect(os.environ["DATABASE_URL"])


def lines_of(db, id):
    return db.execute("select sku, cents from checkout_lines join variants using (sku) where checkout = %s order by sku", [id]).fetchall()


@app.put("/checkouts/<int:id>")
def create(id):
    with connect() as db:
        if db.execute("insert into checkouts values (%s) on conflict do nothing", [id]).rowcount:
            db.execute("insert into checkout_lines select %s, sku from variants where sku = any(%s)", [id, flask.request.form.getlist("sku")])
    return {"checkout": id}


@app.post("/checkouts/<int:id>/pay")
def pay(id):
    with connect() as db:
        if not db.execute("select 1 from checkouts where id = %s for update", [id]).fetchone():
            return {"error": "no such checkout"}, 404
        total = sum(cents for _, cents in lines_of(db, id))
        intent = stripe.PaymentIntent.create(amount=total, currency="eur", idempotency_key=f"checkout-{id}-{total}")
        db.execute("""insert into payments (checkout, intent, cents) values (%s, %s, %s)
            on conflict (checkout) do update set intent = excluded.intent, cents = excluded.cents""", [id, intent.id, total])
    return {"client_secret": intent.client_secret}


@app.delete("/admin/variants/<sku>")
def delete_variant(sku):
    with connect() as db:
        db.execute("delete from variants where sku = %s", [sku])
    return {"deleted": sku}


def finalize(db, intent):
    payment = db.execute("select checkout, cents from payments where intent = %s and status = 'not-charged' for update", [intent]).fetchone()
    if not payment:
        return
    id, paid = payment
    lines = lines_of(db, id)
    total = sum(cents for _, cents in lines)
    if total != paid:
        stripe.Refund.create(payment_intent=intent, idempotency_key=f"refund-{intent}")
        db.execute("update payments set status = 'refunded' where checkout = %s", [id])
    else:
        db.execute("update payments set status = 'charged' where checkout = %s", [id])
    db.execute("insert into orders values (%s, %s)", [id, total])
    for sku, cents in lines:
        db.execute("insert into order_lines values (%s, %s, %s)", [id, sku, cents])
    db.execute("delete from checkouts where id = %s", [id])


@app.post("/stripe")
def webhook():
    event = stripe.Webhook.construct_event(flask.request.data, flask.request.headers["Stripe-Signature"], os.environ["STRIPE_WEBHOOK_SECRET"])
    if event.type == "payment_intent.succeeded":
        with connect() as db:
            finalize(db, event.data.object.id)
    return ""


app.run(port=8000)
