create table events (step int primary key);
create table parcels (id int primary key, step int not null);
