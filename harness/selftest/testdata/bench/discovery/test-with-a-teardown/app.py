import os, psycopg
from serve import route, serve
def q(s,*a):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db: return db.execute(s,a).rowcount
@route("POST", r"/orders/(\d+)")
def make(r,n): return (201,{}) if q("insert into orders(id,amount) values (%s,600) on conflict do nothing",int(n)) else (409,{})
@route("POST", r"/orders/(\d+)/pay")
def pay(r,n):
    q("update orders set status='paid' where id=%s",int(n)); return 200,{}
@route("POST", "/logout")
def out(r): return 200,{}
serve(3000)
