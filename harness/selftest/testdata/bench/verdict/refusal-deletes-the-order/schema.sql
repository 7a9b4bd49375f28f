create table orders (id int primary key, status text not null default 'due');
insert into orders values (1),(2);
