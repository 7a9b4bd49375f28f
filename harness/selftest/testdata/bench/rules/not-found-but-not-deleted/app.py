"""Cancels and refunds a booking. It remembers cancelled bookings, to save a query."""
import contextlib, http.client, http.server, os, traceback
import psycopg2

FIXED = os.environ.get("FIXED") == "1"
cancelled = set()


def query(sql, *values):
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db:
        db.autocommit = True
        cursor = db.cursor()
        cursor.execute(sql, values)
        return cursor.fetchone()


def refund(charge):
    stripe = http.client.HTTPConnection("api.stripe.com", timeout=20)
    stripe.request("POST", "/v1/refunds", f"charge={charge}",
                   {"Content-Type": "application/x-www-form-urlencoded", "Idempotency-Key": f"refund-{charge}"})
    if stripe.getresponse().status != 200:
        raise OSError("the refund failed")


def cancel(booking):
    charge = booking not in cancelled and query("select charge from bookings where id = %s", booking)
    if not charge:
        return 404
    if not FIXED:
        cancelled.add(booking)
    refund(charge[0])
    query("delete from bookings where id = %s returning id", booking)
    cancelled.add(booking)
    return 204


class Request(http.server.BaseHTTPRequestHandler):
    def do_DELETE(self):
        try:
            status = cancel(int(self.path.split("/")[-1]))
        except Exception:
            traceback.print_exc()
            status = 500
        self.send_response(status)
        self.end_headers()


http.server.HTTPServer(("", 8000), Request).serve_forever(poll_interval=600)
