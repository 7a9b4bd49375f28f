create table orders (id int primary key, status text not null default 'due'); create table deliveries (id serial primary key, order_id int, cents int);
