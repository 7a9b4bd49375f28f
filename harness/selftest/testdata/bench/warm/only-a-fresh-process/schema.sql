create table orders (ref text primary key, cents int not null);
create table fees (ref text primary key, cents int not null);
