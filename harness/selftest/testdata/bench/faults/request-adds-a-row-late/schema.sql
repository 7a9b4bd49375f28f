create table "Order" (id serial primary key, buyer text not null unique);
create table progress (highest int not null);
insert into progress values (0);
