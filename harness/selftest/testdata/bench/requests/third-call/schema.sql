create table orders (ref text primary key, state text);
