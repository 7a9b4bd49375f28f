from kit import VARIANT, bank, connect, sql

db = connect()
if sql(db, "select 1 from orders where state = 'new'"):
    if not bank("/pay", "debit", cents=1000):
        state = "rejected"
    elif bank("/ship", "ship"):
        state = "done"
    else:
        state = "reversed"
        try:
            bank("/pay", "credit", cents=-1000)
        except OSError:
            if VARIANT == "fixed":
                raise
    sql(db, "update orders set state = %s", state)
