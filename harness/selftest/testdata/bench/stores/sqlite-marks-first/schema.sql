create table outbox (id integer primary key, cents int not null, state text not null default 'new');
