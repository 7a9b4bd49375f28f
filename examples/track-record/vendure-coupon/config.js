const { dummyPaymentHandler } = require('@vendure/core');

module.exports = {
  apiOptions: { port: 3000 },
  authOptions: { tokenMethod: 'bearer', superadminCredentials: { identifier: 'ada', password: 'lovelace-1815' } },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL },
  paymentOptions: { paymentMethodHandlers: [dummyPaymentHandler] },
};
