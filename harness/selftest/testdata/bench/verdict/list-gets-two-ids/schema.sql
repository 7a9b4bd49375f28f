create table orders (id int primary key, status text not null default 'due');
create table users (id int primary key, tickets uuid[] default '{}'); insert into users values (7);
