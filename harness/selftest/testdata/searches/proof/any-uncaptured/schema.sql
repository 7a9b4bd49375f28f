create table tickets (id serial primary key, guest text unique, state text default 'new');
