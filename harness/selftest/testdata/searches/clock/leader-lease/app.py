import os, threading, time, uuid
from kit import *

ME = uuid.uuid4().hex
ACQUIRE = "update leader set owner = %s, until = now() + interval '15 s' where owner = %s or until < now()"
exporting = False


def renew():
    try:
        own = connect()
        while VARIANT == "no-renewal" and exporting or sql(own, ACQUIRE, ME, ME):
            time.sleep(2)
    finally:
        os._exit(1)


db = connect()
while not sql(db, ACQUIRE, ME, ME):
    time.sleep(2)
threading.Thread(target=renew, daemon=True).start()
while True:
    for (export,) in sql(db, "select id from exports where not done"):
        exporting = True
        post("api.files.example", "/exports", {"export": export})
        time.sleep(60)
        sql(db, "update exports set done = true where id = %s", export)
        exporting = False
    time.sleep(5)
