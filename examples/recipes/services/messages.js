// Sends one message through each messaging service.
const { WebClient } = require('@slack/web-api');
const mail = require('@sendgrid/mail');
const twilio = require('twilio')('AC1', 'token');
const push = require('web-push');

async function main() {
  const text = await twilio.messages.create({ to: '+15550001', from: '+15550002', body: 'shipped' });
  console.log(`twilio ${text.sid} ${text.status} ${text.to}`);
  mail.setApiKey('SG.x');
  const [sent] = await mail.send({ to: 'ann@example.com', from: 'shop@example.com', subject: 's', text: 'shipped' });
  console.log(`sendgrid ${sent.statusCode} ${sent.headers['x-message-id']}`);
  const posted = await new WebClient('xoxb-1').chat.postMessage({ channel: 'C1', text: 'shipped' });
  console.log(`slack ${posted.ok} ${posted.ts}`);
  const answer = await fetch('https://hooks.slack.com/services/T1/B1/x', { method: 'POST', body: '{"text": "shipped"}' });
  console.log(`webhook ${await answer.text()}`);

  const keys = push.generateVAPIDKeys();
  push.setVapidDetails('mailto:shop@example.com', keys.publicKey, keys.privateKey);
  const subscription = (name) => ({
    endpoint: `https://updates.push.services.mozilla.com/wpush/v2/${name}`,
    keys: { p256dh: keys.publicKey, auth: 'AAAAAAAAAAAAAAAAAAAAAA' },
  });
  for (const who of ['ann', 'ann', 'bob', 'gone']) {
    await push.sendNotification(subscription(who), 'shipped', { TTL: 60, topic: 'order-7' })
      .then((got) => console.log(`webpush ${who} ${got.statusCode}`))
      .catch((error) => console.log(`webpush ${who} ${error.statusCode}`));
  }
  const token = await fetch('https://shop.auth0.com/oauth/token', {
    method: 'POST', body: new URLSearchParams({ grant_type: 'client_credentials', client_secret: 's' }),
  });
  console.log(`oauth ${(await token.json()).token_type}`);
}

main();
