create table subs (name text primary key, status text, created int); insert into subs values ('s','new',0); create table status_changes (id serial primary key, status text);
