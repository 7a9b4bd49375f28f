create table purchases (request text primary key, topic text not null, state text not null default 'open');
create table reports (id serial primary key, request text not null, body text not null);
