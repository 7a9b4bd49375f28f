create table payments(id text primary key, amount int);
create table accounts(id int primary key,balance int);
insert into accounts values(1,10000);
