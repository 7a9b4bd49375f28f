create table orders (id int primary key, status text not null default 'due');
create table vouchers (id int primary key, code text);
