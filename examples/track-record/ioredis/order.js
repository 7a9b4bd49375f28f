const Redis = require('ioredis')
const redis = new Redis('redis://redis.internal', { autoResendUnfulfilledCommands: false })

async function main () {
  for (const item of [1, 2]) await redis.rpush('orders', item).catch(error => console.log('not known:', error.message))
  await redis.quit()
}
main()
