create table subs (name text primary key, plan_id text); insert into subs values ('s','free');
