create table jobs (id int primary key, state text, attempts int);
insert into jobs values (1, 'new', 0);
