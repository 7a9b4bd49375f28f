// A shop as https://docs.stripe.com/checkout/fulfillment teaches it. BUG turns one of four usual mistakes on.
require('dotenv').config({ quiet: true });
const express = require('express');
const { Pool } = require('pg');
const stripe = require('stripe')(process.env.STRIPE_SECRET_KEY);

const { BUG } = process.env;
const db = new Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', console.error).on('connect', (client) => client.on('error', console.error));
const app = express();

// Both the webhook and the success page call this, perhaps several times, and at the same moment.
async function fulfill(id) {
  const session = await stripe.checkout.sessions.retrieve(id, { expand: ['line_items'] });
  if (session.payment_status === 'unpaid' && BUG !== 'believes-url') return;
  const client = await db.connect();
  try {
    await client.query('begin');
    if (BUG !== 'no-lock') await client.query('select pg_advisory_xact_lock(hashtext($1))', [id]);
    const known = await client.query('select 1 from orders where session = $1', [id]);
    if (known.rowCount === 0) {
      const order = [id, session.line_items.data[0].description, session.amount_total];
      await client.query('insert into orders (session, item, cents) values ($1, $2, $3)', order);
    }
    await client.query('commit');
  } finally {
    client.release(true);
  }
}

app.post('/checkout', express.urlencoded(), async (req, res) => {
  const session = await stripe.checkout.sessions.create({
    mode: 'payment',
    line_items: [{ quantity: 1, price_data: { currency: 'eur', unit_amount: 4900, product_data: { name: `Item ${req.body.item}` } } }],
    success_url: 'http://localhost:3000/success?session_id={CHECKOUT_SESSION_ID}',
  });
  res.redirect(303, session.url);
});

app.get('/success', async (req, res) => {
  await fulfill(req.query.session_id);
  res.send('Thank you!');
});

app.post('/webhooks/stripe', express.raw({ type: 'application/json' }), async (req, res) => {
  let event;
  try {
    event = stripe.webhooks.constructEvent(req.body, req.get('Stripe-Signature'), process.env.STRIPE_WEBHOOK_SECRET);
  } catch (error) {
    return res.status(400).send(error.message);
  }
  const { object } = event.data;
  if (event.type === 'checkout.session.completed' && BUG !== 'no-webhook') await fulfill(object.id);
  if (event.type === 'payment_intent.succeeded' && object.metadata.ref) await saveReorder(object.metadata.ref);
  res.sendStatus(200);
});

const saveReorder = (ref) => db.query('insert into reorders values ($1, 4900) on conflict do nothing', [ref]);

// A buyer orders again with one click, and pays with the saved card.
app.post('/reorder', express.urlencoded(), async (req, res) => {
  const { ref } = req.body;
  try {
    await stripe.paymentIntents.create(
      { amount: 4900, currency: 'eur', customer: 'cus_ann', confirm: true, off_session: true, metadata: { ref } },
      { idempotencyKey: `reorder-${ref}` });
  } catch (error) {
    if (error.type !== 'StripeCardError') throw error;
    if (BUG !== 'ignores-decline') return res.status(402).send('Your card was declined.');
  }
  await saveReorder(ref);
  res.send('Thank you!');
});

app.listen(3000);
