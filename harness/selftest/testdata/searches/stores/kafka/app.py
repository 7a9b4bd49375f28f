import os, sys, urllib.request, uuid, confluent_kafka

VARIANT = os.environ.get("VARIANT")


def charge(order, key):
    request = urllib.request.Request("http://bank.example/charges", f"order={order}".encode(), {"Idempotency-Key": key})
    urllib.request.urlopen(request, timeout=20).read()


brokers = {"bootstrap.servers": "kafka:9092"}
if sys.argv[1] == "send":
    producer = confluent_kafka.Producer(brokers)
    for order in "12":
        producer.produce("orders", order)
    sys.exit(producer.flush(60))
consumer = confluent_kafka.Consumer({**brokers, "group.id": "billing", "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(20)
    if message is None or message.error():
        continue
    order = message.value().decode()
    if VARIANT == "commits-first":
        consumer.commit(message, asynchronous=False)
    try:
        charge(order, str(uuid.uuid4()) if VARIANT == "new-key" else order)
    except OSError:
        if VARIANT == "skips":
            continue
        raise
    if VARIANT != "commits-first":
        consumer.commit(message, asynchronous=False)
