import os, psycopg, requests, http.server
def connect(): return psycopg.connect(os.environ["DATABASE_URL"])
def stripe(path, data, key): return requests.post("https://api.stripe.com/v1/"+path, data, headers={"Idempotency-Key": key}, timeout=20)
class H(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        _, _, id, verb = self.path.split("/")
        try: code = globals()[verb](int(id))
        except Exception as e: print(e, flush=True); code = 500
        self.send_response(code); self.send_header("Content-Length", "0"); self.end_headers()
def pay(id):  # BROKEN: reads the status without a lock, after a first shared write
    with connect() as db:
        db.execute("insert into events values (%s, 'pay') on conflict do nothing", [id])
        (status,) = db.execute("select status from orders where id = %s", [id]).fetchone()
        if status == "cancelled":
            db.rollback(); return 409
        db.execute("update orders set status = 'paid' where id = %s", [id])
    return 200
def cancel(id):
    with connect() as db:
        db.execute("insert into events values (%s, 'cancel') on conflict do nothing", [id])
        if db.execute("update orders set status = 'cancelled' where id = %s and status = 'open'", [id]).rowcount:
            db.execute("update concerts set free_seats = free_seats + 1")
            return 200
        db.rollback(); return 409
http.server.ThreadingHTTPServer(("127.0.0.1", 8000), H).serve_forever(poll_interval=60)
