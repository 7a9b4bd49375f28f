create table bookings (id int primary key, deposit text not null, rest text not null);
insert into bookings values (1, 'ch_deposit1', 'ch_rest1'), (2, 'ch_deposit2', 'ch_rest2');
