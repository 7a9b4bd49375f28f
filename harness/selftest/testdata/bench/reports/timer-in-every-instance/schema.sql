create table sessions (id serial primary key, phone text not null, patients int not null,
  starts timestamptz not null default now() + interval '30 minutes', reminded boolean not null default false);
