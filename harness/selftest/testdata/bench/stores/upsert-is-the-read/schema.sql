create table wallets (id int primary key, cents int not null);
insert into wallets values (1, 1000);
create table topups (ref text primary key, cents int not null);
