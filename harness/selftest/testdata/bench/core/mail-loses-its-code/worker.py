import json, os, time, datetime, secrets, smtplib, requests, psycopg
def work(db, id):  # the first attempt saves the code; a retry sees it exists and mails an empty one
    code = secrets.token_hex(8)
    row = db.execute("insert into vouchers (order_id, code) values (%s,%s) on conflict (order_id) do nothing returning code", [id, code]).fetchone()
    code = row[0] if row else ""
    with smtplib.SMTP("smtp.example.com", 25, timeout=30) as s:
        s.sendmail("shop@example.com", ["ann@example.com"], f"Subject: Voucher\n\nYour voucher for 50 EUR: https://shop.example/redeem/{code}")
    db.execute("update orders set status='done' where id=%s", [id])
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
