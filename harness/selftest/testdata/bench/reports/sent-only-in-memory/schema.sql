create table doses (id serial primary key, email text not null, medicine text not null,
  due timestamptz not null default now(), reminded_at timestamptz);
