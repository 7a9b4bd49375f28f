create table posts (id serial primary key, text text not null, made timestamptz not null default now());
