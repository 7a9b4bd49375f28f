import os, time, json, uuid, datetime, smtplib, traceback, psycopg, urllib.request, http.server
FIXED = os.environ.get("FIXED") == "1"
def post(url, body, key=None):
    form = "stripe" in url
    h = {"Content-Type": "application/x-www-form-urlencoded" if form else "application/json", "Authorization": "Bearer sk_test_1"}
    if key: h["Idempotency-Key"] = key
    return json.load(urllib.request.urlopen(urllib.request.Request(url, (urllib.parse.urlencode if form else json.dumps)(body).encode(), h), timeout=30))
def charge(id, cents=4900): return post("https://api.stripe.com/v1/charges", {"amount": cents, "currency": "usd", "customer": "cus_a"}, f"order-{id}")
def mail(text):
    with smtplib.SMTP("mail.example.com", 587, timeout=30) as s: s.sendmail("shop@example.com", "ann@example.com", "Subject: Your order\r\n\r\n" + text)
def connect(): return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, connect_timeout=10)
while True:
    try:
        with connect() as db:
            db.execute("select pg_advisory_lock(1)")
            for id, status in db.execute("select id, status from orders where status <> 'done'").fetchall():
                ok = False
                for attempt in range(3):
                    try: charge(id); ok = True; break
                    except urllib.error.HTTPError as e:
                        if e.code != 500 or FIXED: raise
                        time.sleep(5)
                with db.transaction():
                    if ok: db.execute("update wallets set cents = cents + 4900")
                    db.execute("update orders set status = 'done' where id = %s", [id])
    except Exception: traceback.print_exc()
    time.sleep(60)
