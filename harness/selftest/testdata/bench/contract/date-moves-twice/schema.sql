create table orders (id int primary key, status text not null default 'due'); create table subs (id int primary key, paid_until timestamptz); insert into subs values (1, now());
