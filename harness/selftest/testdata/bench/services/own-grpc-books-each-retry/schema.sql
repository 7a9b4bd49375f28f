create table orders (id int primary key, cents int not null, status text not null default 'due');
create table bookings (id serial primary key, reference int unique, cents int not null);
