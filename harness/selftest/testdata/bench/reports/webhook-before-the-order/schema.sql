create table orders (id text primary key, cents int not null, status text not null default 'pending');
