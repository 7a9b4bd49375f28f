import os
import time
from kit import call, forever, main, sql

NAME = os.environ["NAME"]


def migrate():
    sql("create table jobs (id int primary key, owner text, done bool not null default false); insert into jobs values (1)")


def work():
    sql("update jobs set owner = %s where owner is null", NAME)
    for job, in sql("select id from jobs where owner = %s and not done", NAME):
        call("POST", "https://push.example/send", {"owner": NAME})
        sql("update jobs set done = true where id = %s", job)


def worker():
    time.sleep(0 if NAME.endswith("2") else 5)
    forever(work, 30)


main(migrate=migrate, worker=worker)
