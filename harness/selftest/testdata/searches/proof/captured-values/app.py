from kit import VARIANT, psycopg2, serve, sql


def handle(db, path, body):
    if path == "/confirm":
        sql(db, "update orders set status = 'confirmed' where id = %s", body["orders"][0])
        return 200, {}
    if path != "/orders":
        return 404, {}
    try:
        (order,), = sql(db, "insert into orders (guest) values ('O''Neil') returning id")
    except psycopg2.Error:
        if VARIANT == "fixed":
            raise
        order = None
    return 200, {"id": order, "guest": "O'Neil"}


serve(handle)
