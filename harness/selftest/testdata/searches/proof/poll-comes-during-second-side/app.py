import time
from kit import VARIANT, connect, sql, transaction

db = connect()
while True:
    with transaction(db):
        for payment, cents in sql(db, "select id, cents from payments where not booked limit 1 for update skip locked"):
            (balance,), = sql(db, "select cents from account" + (" for update" if VARIANT == "fixed" else ""))
            sql(db, "update account set cents = %s", balance + cents)
            sql(db, "update payments set booked = true where id = %s", payment)
    time.sleep(10)
