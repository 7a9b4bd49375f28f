# Error 1205 undoes only its statement. Without a rollback, the second attempt finds the payment booked already.
import os, time, pymysql

db = pymysql.connect(host="db", database="shop")
while not time.sleep(1):
    cursor = db.cursor()
    try:
        cursor.execute("select id, cents from payments where state = 'new' for update")
        for id, cents in cursor.fetchall():
            cursor.execute("update payments set state = 'booked' where id = %s", id)
            cursor.execute("update accounts set balance = balance + %s where name = 'ann'", cents)
        db.commit()
    except pymysql.OperationalError:
        if os.environ["FIXED"] == "1":
            db.rollback()
