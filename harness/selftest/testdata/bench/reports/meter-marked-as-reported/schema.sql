create table meters (id int primary key, customer text not null, value int not null, synced int not null, sending int);
insert into meters values (1, 'cus_ann', 300, 300, null), (2, 'cus_bob', 80, 80, null);
