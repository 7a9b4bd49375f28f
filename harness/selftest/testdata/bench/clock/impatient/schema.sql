create table orders (id serial primary key, amount_cents int not null, status text not null default 'new');
