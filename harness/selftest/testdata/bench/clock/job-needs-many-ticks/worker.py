import itertools, os, time, psycopg, requests

FIXED = os.environ.get("FIXED") == "1"
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def charge(id, cents):
    for _ in range(3):
        try:
            return requests.post("https://api.stripe.com/v1/payment_intents", {"amount": cents, "currency": "eur", "confirm": "true"},
                                 headers={"Idempotency-Key": f"order-{id}"} if FIXED else {}, timeout=20).raise_for_status()
        except requests.RequestException:
            time.sleep(1)
    raise RuntimeError("Stripe does not answer")


for tick in itertools.count(1):
    time.sleep(10)
    if tick % 60 == 0:
        for id, cents in db.execute("select id, cents from orders where status = 'open' order by id").fetchall():
            charge(id, cents)
            db.execute("update orders set status = 'paid' where id = %s", [id])
