create table accounts (id int primary key, credits int not null);
create table reservations (id serial primary key, account_id int not null, reserved int not null, used int not null,
  settled boolean not null default false, taken_until timestamptz);
create table credit_entries (id serial primary key, account_id int not null, credits int not null, source text unique);
insert into accounts values (1, 5000);
