import os, time, psycopg

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
if os.environ["FIXED"] != "1":
    db.execute("truncate ledger")
while True:
    db.execute("""with booked as (update orders set status = 'booked' where status = 'new' returning id, amount_cents)
        insert into ledger (order_id, amount_cents) select * from booked""")
    time.sleep(600)
