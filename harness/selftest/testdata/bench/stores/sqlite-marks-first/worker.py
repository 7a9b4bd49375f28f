# It marks a row as sent, and then sends it. A crash between the two loses the message.
import json, os, sqlite3, time, boto3

sqs = boto3.client("sqs", region_name="us-east-1", aws_access_key_id="a", aws_secret_access_key="b")
queue = "https://sqs.us-east-1.amazonaws.com/123456789012/payments"
db = sqlite3.connect("app.db", isolation_level=None)
while not time.sleep(1):
    for id, cents in db.execute("select id, cents from outbox where state = 'new'").fetchall():
        if os.environ["FIXED"] != "1":
            db.execute("update outbox set state = 'sent' where id = ?", [id])
        sqs.send_message(QueueUrl=queue, MessageBody=json.dumps({"id": id, "cents": cents}))
        db.execute("update outbox set state = 'sent' where id = ?", [id])
