import json, os, time, uuid, boto3, psycopg
FIXED = os.environ.get("FIXED") == "1"
sqs = boto3.client("sqs", region_name="us-east-1", aws_access_key_id="test", aws_secret_access_key="test")


def work(db, id):
    event = f"order-{id}" if FIXED else str(uuid.uuid4())
    sqs.send_message(QueueUrl=sqs.create_queue(QueueName="paid")["QueueUrl"], MessageBody=json.dumps({"id": event, "order": id}))
    db.execute("update orders set status = 'done' where id = %s", [id])


while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            while True:
                for (id,) in db.execute("select id from orders where status = 'due'").fetchall():
                    work(db, id)
                time.sleep(60)
    except Exception as error:
        print("trying again after:", error, flush=True)
        time.sleep(60)
