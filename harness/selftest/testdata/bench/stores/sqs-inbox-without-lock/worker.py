# It looks into its inbox without a lock. So two workers that have the same message both give the credit.
import json, os, sys, boto3, pymysql

sqs = boto3.client("sqs", region_name="us-east-1", aws_access_key_id="a", aws_secret_access_key="b")
queue = "https://sqs.us-east-1.amazonaws.com/123456789012/payments"
if sys.argv[1:]:
    n = int(sys.argv[1])
    sqs.send_message(QueueUrl=queue, MessageBody=json.dumps({"event": f"evt-{n}", "cents": 4000 + 900 * n}))
    sys.exit()
db = pymysql.connect(host="db", database="shop")
while True:
    for message in sqs.receive_message(QueueUrl=queue, WaitTimeSeconds=20).get("Messages", []):
        event, run = json.loads(message["Body"]), db.cursor().execute
        is_new = not run("select 1 from inbox where event = %s", event["event"])
        if os.environ["FIXED"] == "1":
            is_new = run("insert ignore into inbox values (%s)", event["event"])
        if is_new:
            run("update accounts set balance = balance + %s where name = 'ann'", event["cents"])
            run("insert ignore into inbox values (%s)", event["event"])
        run("replace into last_payments (account, cents) values ('ann', %s)", event["cents"])  # safe to repeat
        db.commit()
        sqs.delete_message(QueueUrl=queue, ReceiptHandle=message["ReceiptHandle"])
