import contextlib, os, time, psycopg
FIXED = os.environ.get("FIXED") == "1"


def work(db, id):
    with db.transaction() if FIXED else contextlib.nullcontext():
        db.execute("insert into samples (order_id) select %s from generate_series(1, %s)", [id, 2 if time.gmtime().tm_hour < 12 else 3])
        db.execute("update orders set status = 'done' where id = %s", [id])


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
