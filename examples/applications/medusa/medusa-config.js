const { defineConfig } = require('@medusajs/framework/utils');

module.exports = defineConfig({
  admin: { disable: true },
  projectConfig: {
    databaseUrl: process.env.DATABASE_URL,
    http: { jwtSecret: 'only-for-this-example', cookieSecret: 'only-for-this-example' },
  },
  modules: [{
    resolve: '@medusajs/medusa/payment',
    options: {
      providers: [{ resolve: '@medusajs/medusa/payment-stripe', id: 'stripe', options: { apiKey: 'sk_test_example', webhookSecret: 'whsec_example' } }],
    },
  }],
});
