create table jobs (id serial primary key, state text not null default 'new', due timestamptz default now());
create table reports (day date primary key);
