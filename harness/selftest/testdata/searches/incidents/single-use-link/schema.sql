create table guests (id serial primary key, token text not null, used boolean not null default false, cents int not null default 0);
