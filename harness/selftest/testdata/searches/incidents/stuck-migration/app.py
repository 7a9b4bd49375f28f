from kit import BROKEN, forever, main, sql


def migrate():
    sql("create table orders (status text); insert into orders values ('new'); create table versions (id int primary key)")


def upgrade():
    if not sql("select id from versions"):
        sql(f"alter table orders add column {'' if BROKEN else 'if not exists'} note text")
        sql("insert into versions values (2)")


def work():
    sql("update orders set status = 'paid', note = 'thanks' where status = 'new'")


main(migrate=migrate, upgrade=upgrade, worker=lambda: forever(work, 30))
