create table accounts(id int primary key, balance int); insert into accounts values(1,1000),(2,0);
