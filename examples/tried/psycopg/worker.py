import os, time
import psycopg
import stripe

stripe.api_key = "sk_test_123"

with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
    while True:
        row = db.execute("select id, amount, currency from invoices where state = 'due' order by id limit 1").fetchone()
        if not row:
            time.sleep(1)
            continue
        # mark the invoice first, so that nobody is charged twice
        db.execute("update invoices set state = 'paid' where id = %s", (row[0],))
        stripe.PaymentIntent.create(amount=row[1], currency=row[2], confirm=True, payment_method="pm_card_visa")
