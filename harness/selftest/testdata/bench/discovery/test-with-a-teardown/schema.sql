create table orders (id int primary key, amount int, status text not null default 'due');
