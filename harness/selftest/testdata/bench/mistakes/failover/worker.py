import http.client, json, os, time, psycopg
def call(host, path, body=None, key=None, method="POST", header="Idempotency-Key"):
    c = http.client.HTTPSConnection(host, timeout=20)
    c.request(method, path, body and json.dumps(body), {"Content-Type": "application/json", **({header: key} if key else {})})
    reply = c.getresponse()
    if reply.status >= 400: raise OSError(reply.status)
    return json.loads(reply.read() or "{}")
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while not time.sleep(0.2):
    for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
        try: call("api.stripe.com", "/v1/charges", {"amount": 4900}, f"order-{id}")
        except OSError:  # Stripe seems down: use the second provider
            if os.environ.get("FIXED") == "1": continue  # the next round asks Stripe again, with the same key
            call("checkout.adyen.example", "/payments", {"amount": 4900}, f"order-{id}")
        db.execute("update orders set status = 'paid' where id = %s", [id])
