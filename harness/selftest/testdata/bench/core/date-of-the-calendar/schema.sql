create table orders (id int primary key, status text not null default 'due'); create table licences (id serial primary key, order_id int, valid_until date);
