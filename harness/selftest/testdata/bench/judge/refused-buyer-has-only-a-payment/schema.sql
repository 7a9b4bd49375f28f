create table vouchers (code text primary key, used boolean not null default false);
create table carts (buyer text primary key, voucher text, cents int not null);
create table orders (buyer text primary key, cents int not null);
insert into vouchers values ('GIFT1'), ('GIFT2');
create table payments (buyer text primary key, cents int not null);
