// Prints all waiting jobs.
const amqp = require('amqplib')

async function read() {
  const connection = await amqp.connect('amqp://queue.internal')
  const channel = await connection.createChannel()
  for (let job; (job = await channel.get('jobs', { noAck: true }));) console.log(job.content.toString())
  await connection.close()
}

read()
