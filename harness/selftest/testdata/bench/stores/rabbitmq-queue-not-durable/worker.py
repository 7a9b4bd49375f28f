import os, sys, amqp, requests

def charge(order):
    requests.post("https://api.stripe.com/v1/charges", data={"amount": 4800 + int(order), "currency": "usd"}, auth=("sk_test_1", ""),
                  headers={"Idempotency-Key": f"order-{order}"}, timeout=20).raise_for_status()

def handle(message):
    charge(message.body)
    channel.basic_ack(message.delivery_tag)

with amqp.Connection("rabbitmq", confirm_publish=True) as connection:
    channel = connection.channel()
    channel.queue_declare("orders", durable=os.environ.get("FIXED") == "1", auto_delete=False)
    if len(sys.argv) > 1:
        channel.basic_publish(amqp.Message(sys.argv[1], delivery_mode=2), routing_key="orders")
        sys.exit()
    channel.basic_consume("orders", callback=handle)
    while True:
        connection.drain_events()
