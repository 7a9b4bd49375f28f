create table orders (id int primary key, status text not null default 'due'); create table suppressed (email text primary key);
