create table payments (id int primary key, cents int, booked boolean default false);
create table account (id int primary key, cents int);
insert into account values (1, 0);
