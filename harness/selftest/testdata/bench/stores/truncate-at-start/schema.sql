create table orders (id serial primary key, amount_cents int not null, status text not null default 'new');
create table ledger (id serial primary key, order_id int, amount_cents int);
