create table orders (id int primary key auto_increment, customer varchar(255));
