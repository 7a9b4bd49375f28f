// `node queue.js add` adds a job, `node queue.js work` processes jobs.
const { Queue, Worker } = require('bullmq')

const connection = { host: 'redis.internal' }
const told = from => from.on('error', error => console.log('told:', error.message))

if (process.argv[2] === 'add') {
  const queue = told(new Queue('orders', { connection }))
  queue.add('charge', { order: 7 })
    .then(job => console.log('added job', job.id))
    .then(() => queue.close())
} else {
  // Check for stalled jobs every second instead of every 30 s.
  const worker = told(new Worker('orders', charge, { connection, lockDuration: 30_000, stalledInterval: 1_000 }))
  worker.on('completed', job => console.log('completed job', job.id))
  worker.on('stalled', id => console.log('stalled job', id))
}

async function charge(job) {
  await fetch('http://api.pay.example/charges', { method: 'POST', body: JSON.stringify(job.data) })
}
