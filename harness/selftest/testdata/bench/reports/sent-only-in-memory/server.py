# Reminds patients of each dose that has come due in the last twelve hours.
import os, smtplib, time, psycopg2
FIXED = os.environ.get("FIXED") == "1"
db = psycopg2.connect(os.environ["DATABASE_URL"])
DUE = "select id, email, medicine from doses where due between now() - interval '12 hours' and now()"
sent = set()

def remind_one():
    with db, db.cursor() as sql:
        sql.execute(DUE + (" and reminded_at is null limit 1 for update skip locked" if FIXED else ""))
        for dose, email, medicine in sql.fetchall():
            if dose not in sent:
                mail = smtplib.SMTP("smtp.example.com", 587, "meds.example", timeout=20)
                mail.sendmail("care@meds.example", email, f"Subject: Time for your {medicine}\r\n\r\nTake it now.\r\n")
                mail.close()
                sent.add(dose)
                if FIXED:
                    sql.execute("update doses set reminded_at = now() where id = %s", [dose])
                return True

while True:
    try:
        while remind_one():
            pass
    except OSError as error:
        print(error, flush=True)
    time.sleep(60)
