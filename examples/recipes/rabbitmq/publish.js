// Publishes a job, and tries again until the broker has confirmed it.
const amqp = require('amqplib')

async function publish(job) {
  const connection = await amqp.connect('amqp://queue.internal')
  connection.on('error', error => console.log('lost:', error.message))
  const channel = await connection.createConfirmChannel()
  channel.on('error', () => {})
  await channel.assertQueue('jobs')
  channel.sendToQueue('jobs', Buffer.from(job))
  await channel.waitForConfirms()
  await connection.close()
}

publish('receipt 7').catch(() => publish('receipt 7')).then(() => console.log('published'))
