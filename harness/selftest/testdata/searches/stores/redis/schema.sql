create table letters (id int primary key);
