"""Charges each due order at Adyen, which tells of a declined card with the status 200 and a resultCode."""
import json, os, time, psycopg2
from contextlib import closing
from urllib.request import HTTPError, Request, urlopen

FIXED = os.environ.get("FIXED") == "1"


def work(db, sql):
    sql.execute("select id, cents from orders where status = 'due' order by id limit 1 for update skip locked")
    if not (row := sql.fetchone()):
        return False
    body = {"reference": f"order-{row[0]}", "amount": {"value": row[1], "currency": "EUR"}, "merchantAccount": "Shop",
            "paymentMethod": {"type": "scheme", "storedPaymentMethodId": "M5N7TQ4TG5PFWR50"}, "shopperReference": "ann",
            "shopperInteraction": "ContAuth", "recurringProcessingModel": "UnscheduledCardOnFile"}
    headers = {"Content-Type": "application/json", "Idempotency-Key": f"order-{row[0]}"}
    try:
        reply = json.load(urlopen(Request("https://checkout-test.adyen.com/v71/payments", json.dumps(body).encode(), headers), timeout=20))
        status = "declined" if FIXED and reply["resultCode"] != "Authorised" else "paid"
    except HTTPError as error:
        if error.code in (409, 429) or error.code >= 500:
            raise
        status = "declined"
    sql.execute("update orders set status = %s where id = %s", [status, row[0]])
    db.commit()
    return True


while True:
    try:
        with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db:
            while work(db, db.cursor()):
                pass
    except (psycopg2.Error, OSError) as error:
        print(error, flush=True)
    time.sleep(30)
