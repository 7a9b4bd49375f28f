from kit import *


def handle(db, path, body):
    with transaction(db):
        ((order,),) = sql(db, "insert into orders (status) values ('paid') returning id")  # known: a retry makes a second order
        sql(db, "insert into ledger values (%s)", 49000 if VARIANT == "regression" and order > 1 else 49)
    return 200, {"id": order}


serve(handle)
