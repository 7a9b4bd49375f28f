create table seen (name text primary key);
create table messages (cents int primary key, status text default 'pending', taken_at timestamptz);
create table ledger (cents int primary key);
