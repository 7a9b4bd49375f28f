create table users (id int primary key, balance int not null);
create table topups (session text primary key, user_id int not null, amount int not null, active boolean not null);
insert into users values (1, 16000);
insert into topups values ('cs_7', 1, 5000, false);
