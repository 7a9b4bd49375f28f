from kit import BROKEN, main, redis, serve, sql


def route(method, path, body):
    if path == ["cart"]:
        redis("set", "cart", "book")
    else:
        sql("insert into orders values ('paid') on conflict do nothing")
        if BROKEN:
            redis("hset", "cached", "status", "paid")
            redis("hset", "cached", "total", 49)
        else:
            redis("hset", "cached", "status", "paid", "total", 49)
    return 200, {}


main(migrate=lambda: sql("create table orders (status text unique)"), web=lambda: serve(route))
