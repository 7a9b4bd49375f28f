import os, sys, time, confluent_kafka, requests
settings = {"bootstrap.servers": "pkc-1.eu.confluent.cloud:9092", "security.protocol": "SASL_SSL", "sasl.mechanisms": "PLAIN",
            "sasl.username": "key", "sasl.password": "secret"}

def charge(order):
    requests.post("https://api.stripe.com/v1/charges", data={"amount": 4800 + int(order), "currency": "usd"}, auth=("sk_test_1", ""),
                  headers={"Idempotency-Key": f"order-{order}"}, timeout=20).raise_for_status()

if len(sys.argv) > 1:
    producer = confluent_kafka.Producer(settings)
    producer.produce("orders", sys.argv[1])
    sys.exit(producer.flush(60))
consumer = confluent_kafka.Consumer({**settings, "group.id": "billing", "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    for message in consumer.consume(10, 5):
        if message.error():
            continue
        try:
            charge(message.value().decode())
            consumer.commit(message, asynchronous=False)
        except requests.RequestException:
            if os.environ.get("FIXED") == "1":
                consumer.seek(confluent_kafka.TopicPartition(message.topic(), message.partition(), message.offset()))
                time.sleep(5)
                break
