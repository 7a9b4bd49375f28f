create table concerts (id int primary key, free_seats int not null);
create table orders (id int primary key, status text not null default 'open', cents int not null);
create table events (order_id int, kind text, primary key (order_id, kind));
insert into concerts values (1, 0);
insert into orders (id, cents) values (1, 4900), (2, 3500);
