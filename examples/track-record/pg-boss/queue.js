// node queue.js add | work | supervise
const { PgBoss } = require('pg-boss')
const order = () => fetch('https://api.shop.example/orders', { method: 'POST' })

async function main (mode) {
  const connectionString = 'postgres://shop:secret@db.internal/shop'
  const boss = new PgBoss({ connectionString, supervise: false, schedule: false })
  boss.on('error', error => console.log(error.message))
  await boss.start()
  if (mode === 'add') {
    await boss.createQueue('orders', { expireInSeconds: 60, retryDelay: 0 })
    await boss.send('orders')
  }
  if (mode === 'work') {
    await new Promise(resolve => boss.work('orders', () => order().then(resolve)))
    await boss.offWork('orders') // waits until the job is marked as done
  }
  if (mode === 'supervise') await boss.supervise('orders')
  await boss.stop()
}
main(process.argv[2])
