"""Relays an outbox through a circuit breaker. An event is given up after ten attempts."""
import os, time
from kit import BROKEN, Status, call, forever, main, sql

OPENS_AFTER = int(os.environ.get("OPENS_AFTER", 5))
failures, open_until = 0, 0


def migrate():
    sql("create table outbox (id int primary key, status text not null default 'pending', attempts int not null default 0)")


def publish(event):
    global failures, open_until
    if time.monotonic() < open_until:
        raise RuntimeError("the breaker is open")
    try:
        call("POST", "https://bus.example/events", {"event": f"e{event}"})
    except Exception:
        failures += 1
        if failures >= OPENS_AFTER:
            open_until = time.monotonic() + 60
        raise
    failures = 0


def step():
    for event, in sql("select id from outbox where status = 'pending' order by id"):
        try:
            publish(event)
        except Exception as e:
            # Broken: every error costs an attempt, even that of the open breaker, which has sent nothing.
            if BROKEN or isinstance(e, Status) and e.code == 400:
                sql("""update outbox set attempts = attempts + 1, status = case when attempts >= 9 then 'dead' else status end
                       where id = %s and status = 'pending'""", event)
        else:
            sql("update outbox set status = 'sent' where id = %s", event)


main(migrate=migrate, relay=lambda: forever(step, 5))
