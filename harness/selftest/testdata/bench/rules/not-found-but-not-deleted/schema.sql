create table bookings (id int primary key, charge text not null);
insert into bookings values (1, 'ch_old1'), (2, 'ch_old2');
