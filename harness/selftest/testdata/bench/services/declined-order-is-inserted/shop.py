from serve import FIXED, serve, sql, stripe


def buy(order):
    status = stripe("payment_intents", {"amount": 2000, "currency": "usd", "confirm": "true"}).get("status")
    if status or not FIXED:
        sql("insert into orders values (%s, 'paid', %s)", order, status)


serve(buy)
