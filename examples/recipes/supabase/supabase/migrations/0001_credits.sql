create table accounts (id int primary key, owner uuid references auth.users, credits int not null default 0);
create table payments (id text primary key, account int not null references accounts, credits int not null);

alter table accounts enable row level security;
alter table payments enable row level security;
create policy own on accounts for select to authenticated using (owner = auth.uid());

create function add_credits(account int, amount int) returns void language sql as $$
  update accounts set credits = credits + amount where id = account;
$$;

-- A function runs in one transaction, so the payment and its credits are committed together.
create function credit_once(payment text, account int, amount int) returns void language plpgsql as $$
begin
  insert into payments values (payment, account, amount) on conflict do nothing;
  if found then
    perform add_credits(account, amount);
  end if;
end
$$;
