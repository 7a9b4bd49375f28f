create table orders (id int primary key, paid boolean not null);
create table ledger (id serial primary key, order_id int not null, cents int not null);
insert into orders values (1, false);
