import sys, boto3
from kit import *

QUEUE = "https://sqs.eu-west-1.amazonaws.com/123456789012/parcels"
sqs = boto3.client("sqs", region_name="eu-west-1", aws_access_key_id="a", aws_secret_access_key="b")

if sys.argv[1] == "send":
    entries = [{"Id": step, "MessageBody": step} for step in "12"]
    reply = sqs.send_message_batch(QueueUrl=QUEUE, Entries=entries)
    sys.exit(bool(reply.get("Failed")) and VARIANT != "ignores-failed")
db = connect()
newest = "excluded.step" if VARIANT == "last-wins" else "greatest(parcels.step, excluded.step)"
while True:
    for message in sqs.receive_message(QueueUrl=QUEUE, WaitTimeSeconds=20, MaxNumberOfMessages=10).get("Messages", []):
        sql(db, f"""with event as (insert into events values (%s) on conflict do nothing)
                    insert into parcels values (7, %s) on conflict (id) do update set step = {newest}""", *[message["Body"]] * 2)
        sqs.delete_message(QueueUrl=QUEUE, ReceiptHandle=message["ReceiptHandle"])
