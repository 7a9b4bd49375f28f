create table orders (id text primary key, paypal_order text);
create table inbox (event_id text primary key);
create table licences (event_id text primary key, resource text);
