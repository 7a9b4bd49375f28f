create table orders (id int primary key, status text not null default 'due', run_at timestamptz default now());

