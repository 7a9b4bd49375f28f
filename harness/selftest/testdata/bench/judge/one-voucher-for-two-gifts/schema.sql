create table pots (id text primary key, cents int not null default 0, givers text[] not null default '{}');
create table vouchers (id serial primary key, pot text, cents int);
insert into pots (id) values ('main');
