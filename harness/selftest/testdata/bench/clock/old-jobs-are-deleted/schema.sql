create table orders (id serial primary key, cents int not null default 1900, status text not null default 'due',
  taken_at timestamptz);
