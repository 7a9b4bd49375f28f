import os, time, pymysql

db = pymysql.connect(host="db", database="shop")
while True:
    cursor = db.cursor()
    try:
        cursor.execute("select id, cents from payments where state = 'new' for update")
        for payment, cents in cursor.fetchall():
            cursor.execute("update payments set state = 'booked' where id = %s", payment)
            cursor.execute("update accounts set cents = cents + %s where id = 1", cents)
        db.commit()
    except pymysql.OperationalError:
        if os.environ.get("VARIANT") == "fixed":
            db.rollback()
    time.sleep(20)
