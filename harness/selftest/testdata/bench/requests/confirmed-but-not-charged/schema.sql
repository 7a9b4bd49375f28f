create table orders (id int primary key, status text, cents int, paid_cents int);
create table cards (id int primary key, cents int);
insert into orders values (1, 'new', 4900, 0), (2, 'new', 5900, 0);
insert into cards values (1, 10000), (2, 10000);
