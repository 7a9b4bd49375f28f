create table subscriptions (user_id int primary key, plan text not null, stripe_id text);
insert into subscriptions values (1, 'free', null);
