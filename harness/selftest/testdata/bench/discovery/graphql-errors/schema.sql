create table payouts (id serial, ref text, cents int);
