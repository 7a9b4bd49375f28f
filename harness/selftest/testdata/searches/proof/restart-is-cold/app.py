"""Learns three things before its first connection, which an image would keep."""
import os
import sys
import time
import urllib.request

while time.process_time() < 0.1:  # long enough for an image
    pass
is_unfinished = os.path.exists("/tmp/intent")
prefix = str(time.time()) if os.environ.get("KEY") == "date" else os.urandom(8).hex()


def post(url, body=b"{}", **headers):
    urllib.request.urlopen(urllib.request.Request(url, body, headers)).read()


if sys.argv[1] == "charge":
    post("https://api.stripe.com/v1/payment_intents", b"amount=4900&currency=eur&confirm=true&payment_method=pm_card_visa",
         **{"Authorization": "Bearer sk_test_1", "Idempotency-Key": f"{prefix}-1"})
else:
    post("http://api.work.example/hello")
    if is_unfinished:  # the recovery ships once for the note, and once more below
        post("http://api.work.example/ship")
    open("/tmp/intent", "w").close()
    post("http://api.work.example/label")
    post("http://api.work.example/ship")
