import os, psycopg, requests, http.server
def connect(): return psycopg.connect(os.environ["DATABASE_URL"])
def stripe(path, data, key): return requests.post("https://api.stripe.com/v1/"+path, data, headers={"Idempotency-Key": key}, timeout=20)
class H(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        _, _, id, verb = self.path.split("/")
        try: code = globals()[verb](int(id))
        except Exception as e: print(e, flush=True); code = 500
        self.send_response(code); self.send_header("Content-Length", "0"); self.end_headers()
def pay(id):  # CORRECT
    with connect() as db:
        status, cents = db.execute("select status, cents from orders where id = %s for update", [id]).fetchone()
        if status == "paid": return 200
        r = stripe("payment_intents", {"amount": cents, "currency": "eur", "confirm": "true", "receipt_email": f"user{id}@example.com"}, f"order-{id}")
        if r.status_code == 400: return 402
        r.raise_for_status()
        db.execute("update orders set status = 'paid' where id = %s", [id])
        db.execute("insert into balances values ('shop', %s) on conflict (seller) do update set cents = balances.cents + excluded.cents", [cents])
    return 200
http.server.ThreadingHTTPServer(("127.0.0.1", 8000), H).serve_forever(poll_interval=60)
