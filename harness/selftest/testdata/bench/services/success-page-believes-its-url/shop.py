from serve import FIXED, serve, sql, stripe


def buy(order):
    sql("insert into orders values (%s, 'pending', 'unpaid')", order)
    return stripe("checkout/sessions", {"client_reference_id": order, "line_items[0][price]": "price_1",
                                        "success_url": "http://localhost:3000/success/{CHECKOUT_SESSION_ID}"})["url"]


def fulfill(session):
    sql("update orders set status = 'paid', payment = %s where id = %s", session["payment_status"], session["client_reference_id"])


def hook(event):
    if event["type"] == "checkout.session.completed":
        fulfill(event["data"]["object"])


def success(id):
    session = stripe("checkout/sessions/" + id)
    if FIXED:
        if session["payment_status"] == "paid":
            fulfill(session)
    else:
        fulfill(session)


serve(buy, hook, success)
