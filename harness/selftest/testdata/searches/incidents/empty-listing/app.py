"""A worker that mirrors a user's notes from a provider. Notes that the provider no longer lists are deleted."""
import os
import sys
from kit import BROKEN, call, forever, main, sql, txn

ATTEMPTS = 10


def migrate():
    sql("create table notes (id text primary key, title text not null)")
    sql("insert into notes values ('kickoff', 'Kickoff'), ('outdated', 'Outdated')")
    sql("""create table syncs (id int primary key, state text not null default 'waiting', attempts int not null default 0,
           next_try timestamptz not null default now())""")


def listing():
    """An HTTP error raises in both versions. They differ for a 200 that they can't understand."""
    try:
        reply = call("GET", "https://api.notes.example/v1/notes")
        return {note["id"]: note["title"] for note in reply["notes"]}
    except (ValueError, KeyError, TypeError):
        if BROKEN:
            return {}
        raise


def mirror(sync, notes):
    with txn() as run:
        for note, title in sorted(notes.items()):
            run("insert into notes values (%s, %s) on conflict (id) do update set title = excluded.title", note, title)
        run("delete from notes where id <> all(%s::text[])", list(notes))
        run("update syncs set state = 'done' where id = %s", sync)


def work():
    claimed = sql("""update syncs set attempts = attempts + 1, next_try = now() + interval '2 minutes'
                     where id = (select id from syncs where state = 'waiting' and next_try <= now()
                                 order by id limit 1 for update skip locked) returning id, attempts""")
    if not claimed:
        return False
    (sync, attempts), = claimed
    try:
        for _ in range(int(os.environ.get("EARLIER_CALLS", 0))):
            listing()
        notes = listing()
        for _ in range(int(os.environ.get("LATER_CALLS", 0))):
            listing()
        mirror(sync, notes)
    except Exception as e:
        print("sync failed:", repr(e), file=sys.stderr, flush=True)
        if attempts >= ATTEMPTS:
            sql("update syncs set state = 'failed' where id = %s and state = 'waiting'", sync)
    return True


main(migrate=migrate, worker=lambda: forever(work, 10))
