create table orders (ref text primary key, cents int);
