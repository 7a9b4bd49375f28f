create table seats (guest text primary key);
