create table orders (id serial primary key, item text unique not null, is_shipped boolean not null default false);
