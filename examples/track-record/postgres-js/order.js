const postgres = require('postgres')
const sql = (postgres.default ?? postgres)('postgres://shop:secret@db.internal/shop', { max: 1, idle_timeout: 1 })

const transaction = sql.begin(async sql => {
  await sql`insert into orders (item) values (7)`
  await fetch('https://api.shop.example/orders', { method: 'POST' })
  await sql`insert into bills (item) values (7)`
})
transaction.then(() => console.log('ordered'), async error => {
  const [{ count }] = await sql`select count(*) from orders`
  console.log(`${count} orders: ${error.message}`)
})
