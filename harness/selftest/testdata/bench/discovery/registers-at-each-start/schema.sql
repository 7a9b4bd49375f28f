create table actions (id uuid primary key default gen_random_uuid(), name text unique);
create table action_workers (action uuid, worker uuid);
create table orders (id serial primary key, cents int, status text default 'due');
create table ledger (order_id int, cents int);
