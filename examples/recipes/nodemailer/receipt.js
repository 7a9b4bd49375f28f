// Sends an order's receipt, and retries on failure.
const mailer = require('nodemailer').createTransport('smtp://shop:secret@mail.example.com:587')

async function send(receipt, tries = 3) {
  try {
    const sent = await mailer.sendMail(receipt)
    console.log('sent', sent.messageId)
  } catch (error) {
    console.log('not sent:', error.message)
    if (tries > 1) await send(receipt, tries - 1)
  }
}

send({ from: 'shop@example.com', to: 'ann@example.com', subject: 'Receipt for order 7', text: 'You paid 49 EUR.' })
