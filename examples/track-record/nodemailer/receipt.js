const mailer = require('nodemailer').createTransport({ host: 'mail.shop.example', port: 587, pool: true })
mailer.sendMail({ from: 'shop@shop.example', to: 'ann@example.com', subject: 'Order 7', text: 'You paid 49 EUR.' })
  .then(sent => console.log('sent', sent.messageId), error => console.log('not known:', error.message))
  .finally(() => mailer.close())
