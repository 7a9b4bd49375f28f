import os, time, boto3, psycopg
sqs = boto3.client("sqs", region_name="eu-west-1", aws_access_key_id="a", aws_secret_access_key="b")
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
while True:
    with db.transaction():
        for (order,) in db.execute("select id from orders where status = 'new' for update skip locked").fetchall():
            reply = sqs.send_message_batch(QueueUrl="https://sqs.eu-west-1.amazonaws.com/1/tasks",
                                           Entries=[{"Id": task, "MessageBody": f"{task} {order}"} for task in ("bill", "ship")])
            if not (reply.get("Failed") and os.environ.get("FIXED") == "1"):
                db.execute("update orders set status = 'announced' where id = %s", [order])
    time.sleep(10)
