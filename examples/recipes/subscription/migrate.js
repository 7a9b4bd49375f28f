const db = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });
db.query(`
  create table accounts (name text primary key, customer text unique, plan text not null default 'free', leaving boolean not null default false, credits int not null default 0);
  create table credited (invoice text primary key);
  insert into accounts (name, customer) values ('user1', 'cus_ann'), ('user2', 'cus_bob')`).then(() => db.end());
