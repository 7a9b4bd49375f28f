"""A scheduler that keeps the state of its jobs in PostgreSQL, and reconnects after an error."""
from kit import BROKEN, call, forever, main, sql


def migrate():
    sql("create table jobs (id int primary key, status text not null default 'due', started timestamptz)")


def step():
    # Broken: only a start of the scheduler frees a job whose end could not be recorded.
    expired = "" if BROKEN else "or status = 'running' and started < now() - interval '10 minutes'"
    for job, in sql(f"""update jobs set status = 'running', started = now() where id =
            (select id from jobs where status = 'due' {expired} order by id limit 1 for update skip locked) returning id"""):
        try:
            call("PUT", f"https://reports.example/reports/{job}", {})
        except Exception:
            sql("update jobs set status = 'due' where id = %s and status = 'running'", job)
            raise
        sql("update jobs set status = 'done' where id = %s", job)
        return True


def scheduler():
    sql("update jobs set status = 'due' where status = 'running'")
    forever(step, 60)


main(migrate=migrate, scheduler=scheduler)
