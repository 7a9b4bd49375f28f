create table orders (id int primary key, status text not null, expires_at timestamptz);
insert into orders values (1, 'open'), (2, 'open');
