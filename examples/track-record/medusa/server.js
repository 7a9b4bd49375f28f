// Serves Medusa's payment module, with its built-in manual provider. `node server.js setup` creates the tables and
// payments of 100 EUR: authorized-1, authorized-2, captured-1 and captured-2.
const http = require('node:http');
const { json } = require('node:stream/consumers');
const { MedusaApp, MedusaAppMigrateUp } = require('@medusajs/framework/modules-sdk');

const config = {
  modulesConfig: { payment: { resolve: require.resolve('@medusajs/payment') } },
  sharedResourcesConfig: { database: { clientUrl: process.env.DATABASE_URL } },
};

async function setup() {
  await MedusaAppMigrateUp(config);
  const { payment: payments } = (await MedusaApp(config)).modules;
  for (const id of ['authorized-1', 'authorized-2', 'captured-1', 'captured-2']) {
    const price = { amount: 100, currency_code: 'eur' };
    const collection = await payments.createPaymentCollections({ id, ...price });
    const session = await payments.createPaymentSession(collection.id, { ...price, provider_id: 'pp_system_default', data: {} });
    const payment = await payments.authorizePaymentSession(session.id, {});
    if (id.startsWith('captured')) await payments.capturePayment({ payment_id: payment.id });
  }
}

async function serve() {
  const { payment: payments } = (await MedusaApp(config)).modules;
  http.createServer(async (request, response) => {
    try {
      const [, collection, action] = request.url.split('/');
      const { amount } = await json(request);
      const [{ id }] = await payments.listPayments({ payment_collection_id: collection });
      await payments[{ capture: 'capturePayment', refund: 'refundPayment' }[action]]({ payment_id: id, amount });
      response.end();
    } catch (error) {
      response.writeHead(error.type === 'invalid_data' ? 400 : 500).end(error.message);
    }
  }).listen(9000);
}

if (process.argv[2] === 'setup') setup().then(() => process.exit());
else serve();
