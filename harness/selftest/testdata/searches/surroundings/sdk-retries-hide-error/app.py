import time
from kit import *

RETRIES = 2  # as in the SDKs of Stripe, OpenAI and AWS


def sdk_charge(order):
    for attempt in range(RETRIES + 1):
        try:
            return post("api.pay.example", "/charges", {"order": order}, key=f"order-{order}")
        except OSError:
            if attempt == RETRIES:
                raise
            time.sleep(0.5 * 2**attempt)


db = connect()
while True:
    for (order,) in sql(db, "select id from orders where status = 'pending'"):
        try:
            sdk_charge(order)
        except OSError as error:
            print("charge failed", error)
            if VARIANT == "fixed":
                continue
        sql(db, "update orders set status = 'paid' where id = %s", order)  # broken: also after the error
    time.sleep(5)
