// Creates the library's tables and the orders table.
const { runMigrations } = require('graphile-worker')
const { Client } = require('pg')
const connectionString = process.env.DATABASE_URL || 'postgres://shop:secret@db.prod.internal/shop'
async function main() {
  await runMigrations({ connectionString })
  const db = new Client({ connectionString })
  await db.connect()
  await db.query("create table orders (id serial primary key, amount int not null, state text not null default 'new')")
  await db.query('insert into orders (amount) values (4900)')
  await db.end()
}
main()
