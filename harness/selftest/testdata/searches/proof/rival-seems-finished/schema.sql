create table seats (guest text primary key);
create table settings (name text primary key);
create table accounts (id int primary key, cents int not null);
create table bonuses (
  id int primary key, paid boolean not null default false, leased_until timestamptz not null default '2000-01-01'
);
insert into accounts values (1, 0);
insert into bonuses values (1);
