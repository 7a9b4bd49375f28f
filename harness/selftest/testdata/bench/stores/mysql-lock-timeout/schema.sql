create table payments (id serial, cents int not null, state varchar(9) not null default 'new');
create table accounts (name varchar(20) primary key, balance int not null);
insert into accounts values ('ann', 100000);
