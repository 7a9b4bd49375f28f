import json, os, time, urllib.request
import psycopg2

db = psycopg2.connect(os.environ["DATABASE_URL"])
while True:
    with db, db.cursor() as cursor:
        cursor.execute("select id, cents from orders where status = 'pending' for update skip locked")
        for order, cents in cursor.fetchall():
            headers = {"Content-Type": "application/json"}
            if os.environ["FIXED"] == "1":
                headers["Idempotency-Key"] = f"order-{order}"
            body = json.dumps({"amount": cents, "currency": "EUR"}).encode()
            urllib.request.urlopen(urllib.request.Request("https://api.paystack.example/v1/charges", body, headers), timeout=20)
            cursor.execute("update orders set status = 'paid' where id = %s", [order])
    time.sleep(5)
