create table gifts (id int primary key, cents int not null, status text not null);
create table visits (day date primary key, count int not null);
insert into visits values ('2026-01-01', 0);
