create table jobs (id uuid primary key default gen_random_uuid(), kind text, n int, status text not null default 'due'); insert into jobs (kind, status) values ('cleanup', 'idle');
