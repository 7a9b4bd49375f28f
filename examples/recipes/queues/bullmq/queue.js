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
  const worker = told(new Worker('orders', charge, { connection }))
  worker.on('completed', job => console.log('completed job', job.id))
  worker.on('stalled', id => console.log('stalled job', id))
}

async function charge(job) {
  await fetch('http://api.pay.example/charges', { method: 'POST', body: JSON.stringify(job.data) })
}
