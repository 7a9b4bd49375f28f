create table orders (id int primary key, status text not null, marked_at timestamptz);
create table parcels (order_id int primary key, cents int not null);
insert into orders values (1, 'open'), (2, 'open');
