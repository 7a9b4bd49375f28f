import os, time
import psycopg2

db, last = psycopg2.connect(os.environ["DATABASE_URL"]), 0
while True:
    with db, db.cursor() as cursor:
        cursor.execute("select id from events where id > %s and status = 'new' order by id for update skip locked", [last])
        for (event,) in cursor.fetchall():
            cursor.execute("update events set status = 'done' where id = %s", [event])
            last = 0 if os.environ["FIXED"] == "1" else event
    time.sleep(1)
