// Makes an API key, two orders whose payments are authorized, and one that is paid. The jobs find their ids in seeded/.
const fs = require('node:fs');
const { capturePaymentWorkflow } = require('@medusajs/medusa/core-flows');

exports.default = async ({ container }) => {
  const [keys, orders, payments, link] = ['api_key', 'order', 'payment', 'link'].map((name) => container.resolve(name));
  fs.mkdirSync('seeded', { recursive: true });
  const key = await keys.createApiKeys({ title: 'jobs', type: 'secret', created_by: 'ada' });
  fs.writeFileSync('seeded/key', key.token);

  for (const name of ['authorized-1', 'authorized-2', 'paid']) {
    const price = { amount: 100, currency_code: 'eur' };
    const order = await orders.createOrders({
      email: `${name}@example.com`, currency_code: 'eur', items: [{ title: 'Shirt', quantity: 1, unit_price: 100 }],
    });
    const collection = await payments.createPaymentCollections({ ...price });
    await link.create({ order: { order_id: order.id }, payment: { payment_collection_id: collection.id } });
    const session = await payments.createPaymentSession(collection.id, {
      ...price, provider_id: 'pp_stripe_stripe', data: { confirm: true, payment_method: 'pm_card_visa' },
    });
    const payment = await payments.authorizePaymentSession(session.id, {});
    if (name === 'paid') await capturePaymentWorkflow(container).run({ input: { payment_id: payment.id } });
    fs.writeFileSync(`seeded/${name}`, payment.id);
    fs.writeFileSync(`seeded/order-${name}`, order.id);
  }
};
