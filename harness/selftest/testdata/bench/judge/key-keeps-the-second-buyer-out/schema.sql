create table tickets (seat text primary key, buyer text not null);
