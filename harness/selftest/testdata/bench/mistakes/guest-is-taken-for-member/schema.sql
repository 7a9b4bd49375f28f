create table orders (id serial primary key, customer int, ref text not null, cents int not null, unique (customer, ref));
