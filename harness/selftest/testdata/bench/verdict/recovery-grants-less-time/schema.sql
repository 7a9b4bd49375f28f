create table orders (id int primary key, status text not null default 'due', expires_at timestamptz);

