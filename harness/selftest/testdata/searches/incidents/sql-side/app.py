from kit import *

db = connect()
with transaction(db):
    lock = "for update" if VARIANT == "fixed" else ""
    for (job,) in sql(db, f"select id from jobs where state = 'new' {lock}"):
        sql(db, "update jobs set state = 'done' where id = %s", job)
