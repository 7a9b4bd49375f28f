create table accounts (name text primary key, cents int); insert into accounts values ('a',9000),('b',0); create table transfers (ref text primary key, state text);
