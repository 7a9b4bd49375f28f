create table orders (id serial primary key, status text not null default 'due');
alter table orders add mail_at timestamptz;
