create table orders (id text primary key, paypal_order text, status text default 'new');
