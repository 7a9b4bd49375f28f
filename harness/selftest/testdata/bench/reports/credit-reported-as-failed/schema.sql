create table wallets (id int primary key, cents int not null, pushed_cents int not null);
create table wallet_entries (id serial primary key, wallet_id int not null, cents int not null, reference text unique);
insert into wallets values (1, 1000, 1000);
