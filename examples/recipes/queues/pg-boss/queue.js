// `node queue.js add` adds a job, `node queue.js work` processes jobs. All settings are pg-boss's defaults.
const { PgBoss } = require('pg-boss')

async function main (mode) {
  const boss = new PgBoss('postgres://shop:secret@db.internal/shop')
  boss.on('error', error => console.log(error.message))
  await boss.start()
  if (mode === 'work') return boss.work('orders', () => fetch('https://api.shop.example/orders', { method: 'POST' }))
  await boss.createQueue('orders')
  await boss.send('orders')
  await boss.stop()
}
main(process.argv[2])
