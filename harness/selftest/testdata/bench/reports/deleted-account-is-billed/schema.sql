create table accounts (name text primary key, customer text not null, plan text not null default 'free', credits int not null default 0);
insert into accounts (name, customer) values ('user1', 'cus_ann'), ('user2', 'cus_bob');
