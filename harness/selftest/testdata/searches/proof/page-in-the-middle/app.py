from kit import call, main, serve, sql


def fetch():
    return call("GET", "https://api.notes.example/v1/notes")["a"]


def route(method, path, body):
    if path != ["sync"]:
        return 200, fetch()
    try:
        value = fetch()
    except ValueError:
        value = 0
    sql("update t set v = %s", value)
    return 200, value


main(migrate=lambda: sql("create table t (v int); insert into t values (5)"), web=lambda: serve(route))
