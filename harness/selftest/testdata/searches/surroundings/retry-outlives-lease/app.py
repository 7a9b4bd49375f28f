import socket, threading, time
from kit import *

LEASE = os.environ.get("LEASE", "3 min")
CLAIM = f"""update jobs set state = 'running', lease = now() + interval '{LEASE}' where id = (select id from jobs
  where state = 'new' or state = 'running' and lease < now() order by id limit 1 for update skip locked) returning id"""


def send(job):
    while True:
        try:
            mail = {"from": "shop@example.com", "to": "ann@example.com", "subject": f"Report {job}", "text": "Hello."}
            return post("api.resend.com", "/emails", mail, key=f"job-{job}")
        except OSError:
            time.sleep(20)


def alive():  # only for a dashboard
    while True:
        with contextlib.suppress(psycopg2.Error), contextlib.closing(connect()) as db:
            sql(db, "insert into workers values (%s, now()) on conflict (pid) do update set seen = now()", socket.gethostname())
        time.sleep(30)


threading.Thread(target=alive, daemon=True).start()
db = connect()
while True:
    for (job,) in sql(db, CLAIM):
        send(job)
        with transaction(db):
            fence = " and state <> 'done'" if VARIANT == "fixed" else ""  # broken: the retries may outlast the lease
            if sql(db, "update jobs set state = 'done' where id = %s" + fence, job):
                sql(db, "insert into payouts values (%s)", job)
    time.sleep(1)
