create table orders (id int primary key, status text not null default 'due'); create table grants (order_id int primary key, until timestamptz);
