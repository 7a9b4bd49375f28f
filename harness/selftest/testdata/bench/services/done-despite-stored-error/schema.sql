create table orders (id int primary key, status text not null default 'due');
create table wallets (id int primary key, cents int); insert into wallets values (7, 0);
