// Sends a message through each service that reports deliveries, looks it up, and verifies the webhooks.
const { createHmac } = require('node:crypto');
const { createServer } = require('node:http');
const { text } = require('node:stream/consumers');
const Mailgun = require('mailgun.js');
const { ServerClient } = require('postmark');
const { Resend } = require('resend');
const twilio = require('twilio');

const { MAILGUN_SIGNING_KEY, RESEND_WEBHOOK_SECRET, TWILIO_AUTH_TOKEN } = process.env;
const resend = new Resend('re_1');
const mail = { from: 'shop@example.com', to: 'ann@example.com', subject: 'Shipped', text: 'It is on its way.' };
const statusCallback = 'http://localhost:3000/twilio?order=7';
const ids = {};

async function throughResend() {
  const key = { idempotencyKey: 'order-7' };
  ids.resend = (await resend.emails.send(mail, key)).data.id;
  console.log(`resend replays ${(await resend.emails.send(mail, key)).data.id === ids.resend}`);
  console.log(`resend refuses ${(await resend.emails.send({ ...mail, text: 'No.' }, key)).error.name}`);
  console.log(`resend reads ${(await resend.emails.get(ids.resend)).data.last_event}`);
  console.log(`resend lists ${(await resend.emails.list()).data.data.map((each) => each.to[0])}`);
  console.log(`resend batch ${(await resend.batch.send([mail])).data.data.length}`);
}

async function throughPostmark() {
  const postmark = new ServerClient('token');
  const message = { From: mail.from, To: mail.to, Subject: mail.subject, TextBody: mail.text, Tag: 'order-7' };
  ids.postmark = (await postmark.sendEmail(message)).MessageID;
  const count = async (tag) => (await postmark.getOutboundMessages({ recipient: mail.to, tag })).TotalCount;
  console.log(`postmark lists ${await count('order-7')} ${await count('order-8')}`);
  console.log(`postmark reads ${(await postmark.getOutboundMessageDetails(ids.postmark)).Status}`);
  console.log(`postmark batch ${(await postmark.sendEmailBatch([message]))[0].Message}`);
}

async function throughMailgun() {
  const mailgun = new Mailgun(FormData).client({ username: 'api', key: 'key' });
  ids.mailgun = (await mailgun.messages.create('mg.example.com', { ...mail, 'o:tag': 'order-7' })).id;
}

async function throughTwilio() {
  const { messages } = twilio('AC1', TWILIO_AUTH_TOKEN);
  const [to, began] = ['+15550001', new Date()];
  const withOverride = `${statusCallback}#rc=2`; // the signature does not cover the fragment
  ids.twilio = (await messages.create({ to, from: '+15550002', body: '4711', statusCallback: withOverride })).sid;
  const bodies = async (filter) => JSON.stringify((await messages.list(filter)).map((each) => each.body));
  console.log(`twilio lists ${await bodies({ to, dateSentAfter: began, limit: 20 })}`);
  console.log(`twilio filters ${await bodies({ to: '+15550009' })} ${await bodies({ dateSentBefore: new Date(0) })}`);
  const message = await messages(ids.twilio).fetch();
  console.log(`twilio reads ${message.status} ${message.dateSent instanceof Date}`);
}

// Each returns the event, its recipient, and whether it is authentic and about our message. The SDKs of Postmark and
// Mailgun can't verify a webhook, so those two follow the vendors' documentation.
const webhooks = {
  resend(headers, payload) {
    const svix = { id: headers['svix-id'], timestamp: headers['svix-timestamp'], signature: headers['svix-signature'] };
    const { type, data } = resend.webhooks.verify({ payload, headers: svix, webhookSecret: RESEND_WEBHOOK_SECRET });
    return [type, data.to[0], data.email_id === ids.resend];
  },
  postmark(headers, body) {
    const event = JSON.parse(body);
    const isAuthentic = headers.authorization === `Basic ${btoa('shop:password')}`;
    return [event.RecordType, event.Recipient, isAuthentic && event.MessageID === ids.postmark];
  },
  mailgun(headers, body) {
    const { signature: { timestamp, token, signature }, 'event-data': event } = JSON.parse(body);
    const isAuthentic = createHmac('sha256', MAILGUN_SIGNING_KEY).update(timestamp + token).digest('hex') === signature;
    const isOurs = `<${event.message.headers['message-id']}>` === ids.mailgun && event.tags[0] === 'order-7';
    return [event.event, event.recipient, isAuthentic && isOurs];
  },
  twilio(headers, body) {
    const form = Object.fromEntries(new URLSearchParams(body));
    const isAuthentic = twilio.validateRequest(TWILIO_AUTH_TOKEN, headers['x-twilio-signature'], statusCallback, form);
    return [form.MessageStatus, form.To, isAuthentic && form.MessageSid === ids.twilio];
  },
};

let awaited = 6;
const server = createServer(async (request, response) => {
  const [service] = request.url.match(/\w+/);
  console.log(`${service} webhook ${webhooks[service](request.headers, await text(request)).join(' ')}`);
  response.end();
  if (--awaited === 0) server.close();
}).listen(3000, async () => {
  for (const send of [throughResend, throughPostmark, throughMailgun, throughTwilio]) await send();
});
