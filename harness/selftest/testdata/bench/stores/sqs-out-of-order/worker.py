# Copies the state of each parcel from the carrier's events.
import json, os, sys, boto3, psycopg
QUEUE = "https://sqs.eu-west-1.amazonaws.com/123456789012/parcels"
sqs = boto3.client("sqs", region_name="eu-west-1", aws_access_key_id="a", aws_secret_access_key="b")

if sys.argv[1] == "send":
    sqs.send_message_batch(QueueUrl=QUEUE, Entries=[
        {"Id": state, "MessageBody": json.dumps({"parcel": 7, "state": state, "step": step})}
        for step, state in enumerate(["shipped", "delivered"], 1)])
    sys.exit()

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
newer = " and step < %(step)s" if os.environ.get("FIXED") == "1" else ""
while True:
    for message in sqs.receive_message(QueueUrl=QUEUE, WaitTimeSeconds=20, MaxNumberOfMessages=10).get("Messages", []):
        db.execute("update parcels set state = %(state)s, step = %(step)s where id = %(parcel)s" + newer, json.loads(message["Body"]))
        sqs.delete_message(QueueUrl=QUEUE, ReceiptHandle=message["ReceiptHandle"])
