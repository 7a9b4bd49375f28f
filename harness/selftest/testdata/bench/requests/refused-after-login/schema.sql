create table users (name text); insert into users values ('ann'); create table payouts (ref text primary key, cents int);
