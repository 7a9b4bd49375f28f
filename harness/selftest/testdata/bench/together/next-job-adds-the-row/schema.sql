create table orders (id int primary key, status text not null default 'open', cents int not null, charge text);
create table balances (seller text primary key, cents int not null);
insert into orders (id, cents) values (1, 4900), (2, 3500);
