create table orders (id int primary key, status text not null default 'due');
create table samples (id serial primary key, order_id int);
