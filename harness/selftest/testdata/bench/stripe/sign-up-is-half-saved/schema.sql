create table users (name text primary key);
create table teams (owner text primary key references users, plan text not null default 'free');
