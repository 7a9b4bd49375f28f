create table users (id int primary key, email text);
insert into users values (1, 'ann@example.com'), (2, 'bob@example.com');
create table orders (user_id int primary key, status text default 'new', invoice int);
create sequence invoices;
