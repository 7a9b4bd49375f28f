create table page_views (id serial primary key, path text not null);
create table orders (ref text primary key, cents int not null);
