// A monthly plan with 100 credits for each paid invoice. BUG turns one of five usual mistakes on.
require('dotenv').config({ quiet: true });
const express = require('express');
const { Pool } = require('pg');
const stripe = require('stripe')(process.env.STRIPE_SECRET_KEY);

const { BUG } = process.env;
const db = new Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', console.error).on('connect', (client) => client.on('error', console.error));
const app = express();

const planOf = (subscriptions) => {
  const has = (...statuses) => subscriptions.some(({ status }) => statuses.includes(status));
  return has('trialing', 'active') ? 'pro' : has('past_due') ? 'overdue' : 'free';
};
const subscriptionsOf = async (customer) => (await stripe.subscriptions.list({ customer })).data;

async function inTransaction(work) {
  const client = await db.connect();
  try {
    await client.query('begin');
    await work(client);
    await client.query('commit');
  } finally {
    client.release(true);
  }
}

// An event is only a hint that something has changed. It may be old, or be about a subscription that is no longer the current one.
const savePlan = (event) => inTransaction(async (client) => {
  const told = event.data.object;
  const hasEnded = event.type === 'customer.subscription.deleted';
  if (hasEnded && BUG === 'ignores-cancellation') return;
  await client.query('select 1 from accounts where customer = $1 for update', [told.customer]);
  let plan = planOf(await subscriptionsOf(told.customer));
  if (BUG === 'old-event-wins' && !hasEnded) plan = planOf([told]);
  if (BUG === 'old-ends-new' && hasEnded) plan = 'free';
  await client.query('update accounts set plan = $2 where customer = $1', [told.customer, plan]);
});

const credit = (invoice) => inTransaction(async (client) => {
  const { rowCount } = await client.query('insert into credited values ($1) on conflict do nothing', [invoice.id]);
  if (rowCount === 1 || (BUG === 'credits-twice' && invoice.billing_reason === 'subscription_cycle')) {
    await client.query('update accounts set credits = credits + 100 where customer = $1', [invoice.customer]);
  }
});

app.post('/webhooks/stripe', express.raw({ type: 'application/json' }), async (req, res) => {
  const event = stripe.webhooks.constructEvent(req.body, req.get('Stripe-Signature'), process.env.STRIPE_WEBHOOK_SECRET);
  if (/^customer\.subscription\.(created|updated|deleted)$/.test(event.type)) await savePlan(event);
  if (event.type === 'invoice.paid') await credit(event.data.object);
  res.sendStatus(200);
});

app.post('/accounts/:name/subscribe', async (req, res) => {
  const { rows: [account] } = await db.query('select customer from accounts where name = $1', [req.params.name]);
  const session = await stripe.checkout.sessions.create({
    mode: 'subscription',
    customer: account.customer,
    line_items: [{ price: 'price_pro', quantity: 1 }],
    success_url: 'http://localhost:3000/welcome',
  });
  res.redirect(303, session.url);
});

app.get('/welcome', (req, res) => res.send('Welcome!'));

async function remove({ customer }) {
  for (const { id } of BUG === 'bills-deleted' ? [] : await subscriptionsOf(customer)) {
    await stripe.subscriptions.cancel(id).catch((error) => {
      if (error.code !== 'resource_missing') throw error; // it has ended already
    });
  }
  await db.query('delete from accounts where customer = $1', [customer]);
}

app.delete('/accounts/:name', async (req, res) => {
  const { rows } = await db.query('update accounts set leaving = true where name = $1 returning customer', [req.params.name]);
  await Promise.all(rows.map(remove));
  res.sendStatus(204);
});

// This finishes a removal that was interrupted.
const sweep = () => db.query('select customer from accounts where leaving').then(({ rows }) => Promise.all(rows.map(remove)));
setInterval(() => sweep().catch(console.error), 3600_000);

// Express would pass on the status of Stripe's error. A 4xx tells the client that nothing is done, yet the sweep goes on.
app.use((error, req, res, next) => {
  console.error(error);
  res.sendStatus(error.type === 'StripeSignatureVerificationError' ? 400 : 500);
});

app.listen(3000);
