# Charges each order in a Celery task.
import os, sys, celery, requests
app = celery.Celery("shop", broker="amqp://shop:secret@broker.internal/production")
app.conf.broker_transport_options = {"confirm_publish": True}
app.conf.task_acks_late = os.environ.get("FIXED") == "1"

@app.task(name="charge", autoretry_for=(requests.RequestException,), retry_backoff=10, retry_jitter=False, max_retries=None)
def charge(order, cents):
    requests.post("https://api.stripe.com/v1/payment_intents", timeout=20, headers={"Idempotency-Key": order},
                  data={"amount": cents, "currency": "eur", "confirm": "true"}).raise_for_status()

if __name__ == "__main__":
    charge.delay(f"order-{sys.argv[1]}", 4800 + 100 * int(sys.argv[1]))
