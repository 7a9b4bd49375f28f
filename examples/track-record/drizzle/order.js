const { drizzle } = require('drizzle-orm/node-postgres')
const { Pool } = require('pg')
const connectionString = 'postgres://shop:secret@db.internal/shop'
const pool = new Pool({ connectionString, max: 1, connectionTimeoutMillis: 2000 })
const order = item => drizzle({ client: pool })
  .transaction(tx => tx.execute(`insert into orders (item) values (${item})`))
  .then(() => console.log('ordered', item), error => console.log('told:', error.cause?.message ?? error.message))
order(1).then(() => order(2)).then(() => process.exit())
