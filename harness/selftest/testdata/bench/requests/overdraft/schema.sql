create table wallets (id int primary key, cents int); insert into wallets values (1, 5000); create table withdrawals (ref text primary key);
