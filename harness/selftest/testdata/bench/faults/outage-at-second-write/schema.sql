create table transfers (id int primary key, account int not null, cents int not null, status text not null default 'due', leased_until timestamptz);
create table accounts (id int primary key, cents int not null);
insert into accounts values (1, 1000), (2, 1000), (3, 1000);
