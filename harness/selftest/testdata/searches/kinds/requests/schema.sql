create table topups (name text primary key);
create table locks (name text primary key, until timestamptz not null);
create table accounts (id int primary key, cents int not null);
insert into accounts values (1, 0);
