import os, psycopg
from serve import route, serve
@route("POST", r"/orders/(\d+)")
def make(r,n):
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("select count(*) from orders")
        db.execute("insert into orders values (%s,600) on conflict do nothing",[int(n)])
    return 200,{}
serve(4000)
