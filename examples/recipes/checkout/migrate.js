const db = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL });
db.query(`
  create table orders (id serial primary key, session text not null, item text not null, cents int not null);
  create table reorders (ref text primary key, cents int not null)`).then(() => db.end());
