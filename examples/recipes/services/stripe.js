// A customer pays, and gets the money back.
const stripe = require('stripe')('sk_test_1', { maxNetworkRetries: 0 });

async function main() {
  const customer = await stripe.customers.create({ email: 'ann@example.com', metadata: { order: '7' } });
  let intent = await stripe.paymentIntents.create({ amount: 4900, currency: 'eur', customer: customer.id });
  console.log(`created ${intent.status} ${intent.amount} of ${intent.customer}`);
  intent = await stripe.paymentIntents.confirm(intent.id, { payment_method: 'pm_card_visa' });
  console.log(`confirmed ${intent.status} ${intent.amount}`);
  const refund = await stripe.refunds.create({ payment_intent: intent.id });
  console.log(`refunded ${refund.status} ${refund.payment_intent}`);

  const key = { idempotencyKey: 'order-7' };
  const first = await stripe.paymentIntents.create({ amount: 100, currency: 'eur', confirm: true }, key);
  const again = await stripe.paymentIntents.create({ amount: 100, currency: 'eur', confirm: true }, key);
  console.log(`repeated ${first.status} ${first.id === again.id}`);
  await stripe.paymentIntents.create({ amount: 200, currency: 'eur', confirm: true }, key)
    .catch((error) => console.log(`refused ${error.statusCode}`));
  const found = await stripe.customers.retrieve(customer.id);
  const listed = await stripe.charges.list({ customer: customer.id });
  const sought = await stripe.charges.search({ query: `customer:'${customer.id}'` });
  console.log(`found ${found.email} ${found.metadata.order} ${listed.data.length + sought.data.length}`);
}

main();
