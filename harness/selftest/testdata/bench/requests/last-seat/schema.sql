create table bookings (guest text primary key, cents int);
