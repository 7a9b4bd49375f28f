create table payouts (id int primary key, account text not null, cents int not null, status text not null default 'due');
