from serve import FIXED, serve, sql, stripe


def buy(order):
    sql("insert into orders values (%s, 'pending')", order)
    sql("insert into licences values (%s)", order)
    if "error" not in stripe("payment_intents", {"amount": 2000, "currency": "usd", "confirm": "true"}):
        sql("update orders set status = 'paid' where id = %s", order)
    elif FIXED:
        sql("delete from licences where id = %s", order)


serve(buy)
