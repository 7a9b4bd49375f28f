create table jobs (id serial primary key, state text not null default 'new', lease timestamptz);
