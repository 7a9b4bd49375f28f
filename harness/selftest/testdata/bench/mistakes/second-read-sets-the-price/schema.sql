create table customers (id int primary key, stripe_id text, discount int);
insert into customers values (1, 'cus_A1', 900), (2, 'cus_B2', 100);
