"""Cancels a booking, and refunds its two charges."""
import contextlib, http.client, http.server, os, traceback
import psycopg2

FIXED = os.environ.get("FIXED") == "1"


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
    if FIXED:
        charges = query("select deposit, rest from bookings where id = %s", booking)
    else:
        charges = query("delete from bookings where id = %s returning deposit, rest", booking)
    if not charges:
        return 404
    for charge in charges:
        refund(charge)
    if FIXED:
        query("delete from bookings where id = %s returning id", booking)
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
