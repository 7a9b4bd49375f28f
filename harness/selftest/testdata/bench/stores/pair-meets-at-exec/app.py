"""A deposit and a withdrawal each read an account, and then write it in MULTI/EXEC. That is not atomic without WATCH."""
import os, flask, redis

FIXED = os.environ.get("FIXED") == "1"
app = flask.Flask(__name__)
store = redis.Redis.from_url(os.environ["REDIS_URL"])


def book(account, entry, cents):
    key = f"account:{account}"

    def update(pipe):
        fields = (pipe if FIXED else store).hgetall(key)
        if entry.encode() not in fields:
            pipe.multi()
            pipe.hset(key, "balance", int(fields.get(b"balance", 10000)) + cents)
            pipe.hset(key, entry, cents)

    watched = [key] if FIXED else []
    store.transaction(update, *watched)
    return "booked"


@app.post("/accounts/<account>/deposits/<ref>")
def deposit(account, ref):
    return book(account, f"deposit-{ref}", 4900)


@app.post("/accounts/<account>/withdrawals/<ref>")
def withdraw(account, ref):
    return book(account, f"withdrawal-{ref}", -1200)


app.run(port=8000)
