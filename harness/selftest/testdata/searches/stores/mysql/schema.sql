create table payments (id int primary key, cents int not null, state varchar(9) not null default 'new');
create table accounts (id int primary key, cents int not null);
insert into accounts values (1, 0);
