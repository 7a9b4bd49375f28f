# A cron job. It reports new usage to Stripe.
import os, psycopg2
from urllib.parse import urlencode
from urllib.request import Request, urlopen
FIXED = os.environ.get("FIXED") == "1"
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
sql = db.cursor()

# The end of the range is saved first, so that a repeat sends the same call.
sql.execute("update meters set sending = value where sending is null and value > synced")
sql.execute("select id, customer, synced, sending from meters where sending is not null order by id")
for meter, customer, synced, sending in sql.fetchall():
    event = {"event_name": "traces", "payload[stripe_customer_id]": customer, "payload[value]": sending - synced}
    try:
        urlopen(Request("https://api.stripe.com/v1/billing/meter_events", urlencode(event).encode(),
                        {"Idempotency-Key": f"meter-{meter}-{sending}"}), timeout=20).read()
    except OSError as error:
        print(f"meter {meter}: {error}")
        if FIXED:
            continue
    sql.execute("update meters set synced = sending, sending = null where id = %s and sending = %s", [meter, sending])
