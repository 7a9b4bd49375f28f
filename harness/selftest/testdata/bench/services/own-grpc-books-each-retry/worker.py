import json, os, time, grpc, psycopg
book = grpc.insecure_channel("localhost:50051").unary_unary("/shop.v1.Ledger/Book")
while True:
    try:
        with psycopg.connect(os.environ["DATABASE_URL"]) as db:
            for order, cents in db.execute("select id, cents from orders where status = 'due' for update skip locked").fetchall():
                book(json.dumps([order, cents]).encode(), timeout=20)
                db.execute("update orders set status = 'booked' where id = %s", [order])
    except (grpc.RpcError, psycopg.Error) as error:
        print(error)
    time.sleep(30)
