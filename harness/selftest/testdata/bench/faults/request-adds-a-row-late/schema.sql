create table "Order" (id serial primary key, buyer text not null, is_placed bool not null default false, unique (buyer, is_placed));
create table progress (highest int not null);
insert into progress values (0);
