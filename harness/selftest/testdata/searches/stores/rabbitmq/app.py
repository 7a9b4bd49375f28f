import os, sys, urllib.request, uuid, pika

VARIANT = os.environ.get("VARIANT")


def charge(order, key):
    request = urllib.request.Request("http://bank.example/charges", f"order={order}".encode(), {"Idempotency-Key": key})
    urllib.request.urlopen(request, timeout=20).read()


channel = pika.BlockingConnection(pika.ConnectionParameters("rabbitmq")).channel()
channel.queue_declare("orders", durable=VARIANT != "transient")
if sys.argv[1] == "send":
    channel.confirm_delivery()
    channel.basic_publish("", "orders", b"1", pika.BasicProperties(delivery_mode=2))
    sys.exit()
for delivery, _, body in channel.consume("orders"):
    charge(body.decode(), str(uuid.uuid4()) if VARIANT == "new-key" else body.decode())
    channel.basic_ack(delivery.delivery_tag)
