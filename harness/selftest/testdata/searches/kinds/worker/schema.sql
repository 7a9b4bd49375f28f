create table orders (
  id text primary key, status text not null default 'new', attempts int not null default 0, due timestamptz not null default now());
create table accounts (id int primary key, cents int not null);
insert into accounts values (1, 0);
