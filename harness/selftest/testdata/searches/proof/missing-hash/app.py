from kit import main, redis, serve, sql


def save(method, path, body):
    redis("hset", "cache:h", "v", "x")
    sql("insert into t values ('x') on conflict do nothing")
    return 200, {}


main(migrate=lambda: sql("create table t (v text unique)"), web=lambda: serve(save))
