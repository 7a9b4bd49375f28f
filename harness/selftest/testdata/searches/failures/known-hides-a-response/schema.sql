create table checking (cents int); create table savings (cents int); create table statements (total int, sent bool default false);
insert into checking values (100); insert into savings values (100);
