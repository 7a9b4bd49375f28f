create table orders (id int primary key, status text not null default 'open', made timestamptz not null default now());
