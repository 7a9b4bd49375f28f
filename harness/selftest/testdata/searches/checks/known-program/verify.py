import sys
from kit import *

db = connect()
((orders,),) = sql(db, "select count(*) from orders")
((cents,),) = sql(db, "select max(cents) from ledger")
problems = [f"{orders} orders"] * (orders != 1) + [f"booked {cents} cents"] * (cents != 49)
if problems:
    sys.exit("\n  - ".join(["problems:", *problems]))
