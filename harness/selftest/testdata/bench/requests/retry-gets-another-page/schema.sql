create table orders (id serial primary key, ref text unique, page text, cents int);
