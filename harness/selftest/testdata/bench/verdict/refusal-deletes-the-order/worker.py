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
class H(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        e, code = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode())), 200
        with connect() as db:
            if e["action"] == "pay":
                charge(e["order"])
                db.execute("update orders set status = 'paid' where id = %s and status = 'due'", [e["order"]])
            elif not db.execute("update orders set status = 'shipped' where id = %s and status in ('paid', 'shipped')", [e["order"]]).rowcount:
                code = 409
                if not FIXED: db.execute("delete from orders where id = %s", [e["order"]])
        self.send_response(code); self.send_header("Content-Length", "0"); self.end_headers()
http.server.HTTPServer(("", 8000), H).serve_forever()
