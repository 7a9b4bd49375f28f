create table deposits (id int primary key, cents int not null, status text not null default 'new');
create table accounts (id int primary key, cents int not null);
insert into accounts values (1, 0);
create function announce() returns trigger language plpgsql as $$ begin perform pg_notify('deposits', new.id::text); return null; end $$;
create trigger announce after insert on deposits execute function announce();
