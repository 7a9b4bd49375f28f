import sys, time, urllib.request, confluent_kafka

brokers = {"bootstrap.servers": "kafka:9092"}
if sys.argv[1] == "send":
    producer = confluent_kafka.Producer(brokers)
    producer.produce("videos", "1")
    sys.exit(producer.flush(60))
consumer = confluent_kafka.Consumer({**brokers, "group.id": "encoding", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
consumer.subscribe(["videos"])
while True:
    message = consumer.poll(20)
    if message is None or message.error():
        continue
    urllib.request.urlopen("http://video.example/encodings", b"video=" + message.value(), timeout=20).read()
    time.sleep(120)
    consumer.commit(message, asynchronous=False)
