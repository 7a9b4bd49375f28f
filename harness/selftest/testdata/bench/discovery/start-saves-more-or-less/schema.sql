create table plans (name text primary key, seen int);
create table orders (id serial, ref text, cents int);
