import os, smtplib, time, psycopg
FIXED = os.environ.get("FIXED") == "1"


def work(db, id):
    if not db.execute("update orders set status = 'done' where id = %s and status = 'due'", [id]).rowcount:
        return
    try:
        with smtplib.SMTP("mail.example.com", timeout=30) as server:
            server.sendmail("shop@example.com", f"buyer{id}@example.com", "Subject: Thank you")
    except OSError:
        if not FIXED:
            db.execute("update orders set status = 'due' where id = %s", [id])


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
