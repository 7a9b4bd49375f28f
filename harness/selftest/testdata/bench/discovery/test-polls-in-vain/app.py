# BROKEN: says 202, and saves later from memory.
import os, psycopg, threading
from serve import route, serve
def q(s,*a):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db: return db.execute(s,a).rowcount
@route("POST", r"/orders/(\d+)")
def make(r,n):
    threading.Timer(.3, q, ["insert into orders(id,amount) values (%s,600) on conflict do nothing",int(n)]).start()
    return 202,{}
@route("GET", r"/orders/(\d+)")
def get(r,n): return (200,{}) if q("select 1 from orders where id=%s",int(n)) else (404,{})
serve(3000)
