create table usage_logs (request text primary key, username text not null, cents int not null);
create table budget_usages (username text primary key, used_cents int not null);
