create table orders (id int primary key, status text);
create table notices as select 0 as count;
