import json, os, time, urllib.parse, urllib.request
import psycopg2

MESSAGES = "https://api.twilio.com/2010-04-01/Accounts/AC1/Messages.json"
FIXED = os.environ.get("FIXED") == "1"


def was_sent(phone, body):
    query = urllib.parse.urlencode({"To" if FIXED else "From": phone})
    with urllib.request.urlopen(f"{MESSAGES}?{query}", timeout=10) as reply:
        return any(each["body"] == body for each in json.load(reply)["messages"])


def work(cursor):
    cursor.execute("select id, phone from texts where status = 'due' for update skip locked")
    for id, phone in cursor.fetchall():
        body = f"Order {id} has shipped"
        if not was_sent(phone, body):
            form = urllib.parse.urlencode({"From": "+15550100", "To": phone, "Body": body})
            urllib.request.urlopen(MESSAGES, form.encode(), timeout=10).read()
        cursor.execute("update texts set status = 'sent' where id = %s", [id])


db = psycopg2.connect(os.environ["DATABASE_URL"])
while True:
    try:
        with db, db.cursor() as cursor:
            work(cursor)
    except OSError as error:
        print(error, flush=True)
    time.sleep(30)
