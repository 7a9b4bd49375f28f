create table migrations (version int primary key);
create table notes (name text primary key);
