create table accounts (name varchar(20) primary key, balance int not null);
create table inbox (event varchar(20) primary key);
create table last_payments (id serial, account varchar(20) unique, cents int);
insert into accounts values ('ann', 100000);
