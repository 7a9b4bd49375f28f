create table parcels (id int primary key, state text not null, step int not null);
insert into parcels values (7, 'packed', 0);
