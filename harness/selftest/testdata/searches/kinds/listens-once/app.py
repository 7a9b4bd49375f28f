import select, time
from kit import *

db = connect()
sql(db, "listen jobs")
while True:
    try:
        sql(db, "update jobs set state = 'done' where state = 'new'")
        select.select([db], [], [])
        db.poll()
    except psycopg2.Error:
        time.sleep(5)
        db = connect()
        if VARIANT == "fixed":
            sql(db, "listen jobs")
