create table orders (id int primary key, status text not null default 'due'); create table vouchers (id serial primary key, order_id int unique, code text);
