create table tickets (guest text primary key); create table seen (guest text primary key);
