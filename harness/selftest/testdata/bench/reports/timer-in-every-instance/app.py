# Each minute, it reminds the doctors whose session starts within an hour.
import os, time, psycopg2
from urllib.parse import urlencode
from urllib.request import Request, urlopen
FIXED = os.environ.get("FIXED") == "1"
db = psycopg2.connect(os.environ["DATABASE_URL"])
DUE = "select id, phone, patients from sessions where not reminded and starts < now() + interval '1 hour' limit 1"

def remind_one():
    with db, db.cursor() as sql:
        sql.execute(DUE + (" for update skip locked" if FIXED else ""))
        due = sql.fetchone()
        if due:
            session, phone, patients = due
            text = {"From": "+15550199", "To": phone, "Body": f"Your session starts soon, with {patients} patients."}
            urlopen(Request("https://api.twilio.com/2010-04-01/Accounts/AC1/Messages.json", urlencode(text).encode()),
                    timeout=20).read()
            sql.execute("update sessions set reminded = true where id = %s", [session])
        return due

while True:
    try:
        while remind_one():
            pass
    except OSError as error:
        print(error, flush=True)
    time.sleep(60)
