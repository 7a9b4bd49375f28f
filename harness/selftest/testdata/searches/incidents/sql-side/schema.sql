create table jobs (id int primary key, state text not null default 'new', is_cancelled boolean not null default false);
insert into jobs values (1);
