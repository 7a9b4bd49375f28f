from kit import *
def buy(db, path, body):
    rows = sql(db, "insert into tickets (guest) values (%s) on conflict do nothing returning id", body["guest"])
    if not rows:
        return 409, {}  # broken: the interrupted attempt may have charged
    post("api.pay.example", "/charges", body, key=body["guest"])
    sql(db, "update tickets set state = 'paid'")
    return 200, {"id": rows[0][0]}
serve(buy)
