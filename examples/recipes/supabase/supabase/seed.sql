insert into accounts (id) values (1);
