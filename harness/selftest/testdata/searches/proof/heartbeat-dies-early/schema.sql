create table servers (id int primary key, seen timestamptz);
create table jobs (id serial primary key, state text default 'new', runs int default 0);
insert into servers values (1, null);
