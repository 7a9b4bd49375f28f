create table orders (name text primary key, state text not null default 'new');
