create table leader (owner text, until timestamptz);
insert into leader values (null, '-infinity');
create table exports (id serial primary key, done boolean not null default false);
