create table orders (id int primary key, status text not null default 'open');
create table accounts (id int primary key, plan text not null default 'free');
insert into accounts values (1);
