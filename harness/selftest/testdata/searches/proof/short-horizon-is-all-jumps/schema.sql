create table jobs (id int primary key, state text);
insert into jobs values (1, 'new');
