create table orders (id serial primary key, status text not null default 'due');
create table sellers (id int primary key, balance int);
insert into sellers values (1, 4900);
alter table orders add owed int;
