from kit import BROKEN, main, redis, serve, sql


def migrate():
    sql("create table bonuses (name text %s)" % ("" if BROKEN else "unique"))


def grant(method, path, body):
    redis("set", "cache:last", "ann")
    if not redis("set", "lock:ann", 1, "nx", "ex", 60):
        return 503, {}
    if not sql("select 1 from bonuses where name = 'ann'"):
        sql("insert into bonuses values ('ann') on conflict do nothing")
    redis("del", "lock:ann")
    return 200, {}


main(migrate=migrate, web=lambda: serve(grant))
