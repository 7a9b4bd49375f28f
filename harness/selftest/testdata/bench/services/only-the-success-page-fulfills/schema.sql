create table orders (id text primary key, status text, payment text, viewed bool default false);
