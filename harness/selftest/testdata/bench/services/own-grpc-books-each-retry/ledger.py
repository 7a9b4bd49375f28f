import concurrent.futures, json, os, grpc, psycopg

def book(message, context):
    order, cents = json.loads(message)
    with psycopg.connect(os.environ["DATABASE_URL"]) as db:
        db.execute("insert into bookings (reference, cents) values (%s, %s) on conflict do nothing",
                   [order if os.environ.get("FIXED") == "1" else None, cents])
    return b""

server = grpc.server(concurrent.futures.ThreadPoolExecutor(4),
                     [grpc.method_handlers_generic_handler("shop.v1.Ledger", {"Book": grpc.unary_unary_rpc_method_handler(book)})])
server.add_insecure_port("localhost:50051")
server.start()
server.wait_for_termination()
