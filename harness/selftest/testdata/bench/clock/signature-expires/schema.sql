create table gifts (event text primary key, cents int);
