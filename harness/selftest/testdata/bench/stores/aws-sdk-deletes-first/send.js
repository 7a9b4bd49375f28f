const { sqs, QueueUrl } = require('./queue')
const n = Number(process.argv[2])
sqs.sendMessage({ QueueUrl, MessageBody: JSON.stringify({ order: `order-${n}`, cents: 4800 + 100 * n }) })
