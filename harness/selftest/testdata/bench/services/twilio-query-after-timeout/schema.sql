create table texts (id integer primary key, phone text not null, status text not null default 'due');
