create table orders (id int primary key, paid boolean not null);
create table locks (id int primary key);
insert into orders values (1, false);
insert into locks values (1);
create table ledger (id serial primary key, order_id int, cents int);
