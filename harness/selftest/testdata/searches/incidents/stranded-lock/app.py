"""A daily job that reminds the owners of abandoned carts. A Redis key keeps two runs from overlapping."""
import uuid
from kit import BROKEN, call, main, redis, sql

UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"


def migrate():
    sql("create table carts (email text primary key, reminded boolean not null default false)")


def remind():
    me = uuid.uuid4().hex
    # Broken: the lock never expires, so only the run that took it can remove it.
    if not redis("SET", "unique:remind", me, "NX", *([] if BROKEN else ["EX", 23 * 3600])):
        return
    try:
        for email, in sql("select email from carts where not reminded order by email"):
            call("POST", "https://mail.example/messages", {"to": email})
            sql("update carts set reminded = true where email = %s", email)
    finally:
        redis("EVAL", UNLOCK, 1, "unique:remind", me)


main(migrate=migrate, remind=remind)
