// Charges each order in the queue.
const { sqs, QueueUrl } = require('./queue')
const FIXED = process.env.FIXED === '1'

async function charge({ order, cents }) {
  const reply = await fetch('https://api.stripe.com/v1/payment_intents', {
    method: 'POST', headers: { 'Idempotency-Key': order }, signal: AbortSignal.timeout(20000),
    body: new URLSearchParams({ amount: cents, currency: 'eur', confirm: true }),
  })
  if (!reply.ok) throw new Error(await reply.text())
}

async function work() {
  for (;;) {
    const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 })
    for (const { Body, ReceiptHandle } of Messages) {
      if (!FIXED) await sqs.deleteMessage({ QueueUrl, ReceiptHandle })
      await charge(JSON.parse(Body))
      if (FIXED) await sqs.deleteMessage({ QueueUrl, ReceiptHandle })
    }
  }
}

work()
