create table orders (id serial primary key, guest text, status text default 'new');
