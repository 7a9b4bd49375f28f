create table accounts (id int primary key, balance int not null);
create table transfers (id int primary key, cents int not null, status text not null default 'new');
insert into accounts values (1, 1000);
