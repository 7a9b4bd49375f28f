const path = require('node:path');
const { DefaultJobQueuePlugin } = require('@vendure/core');
const { EmailPlugin, FileBasedTemplateLoader, defaultEmailHandlers } = require('@vendure/email-plugin');

const templates = path.join(path.dirname(require.resolve('@vendure/email-plugin/package.json')), 'templates');

module.exports = {
  apiOptions: { port: 3000 },
  authOptions: {
    superadminCredentials: { identifier: 'ada', password: 'lovelace-1815' },
    cookieOptions: { secret: 'only-for-this-example' },
  },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL },
  paymentOptions: { paymentMethodHandlers: [] },
  plugins: [
    DefaultJobQueuePlugin,
    EmailPlugin.init({
      handlers: defaultEmailHandlers,
      templateLoader: new FileBasedTemplateLoader(templates),
      transport: { type: 'smtp', host: 'smtp.example.com', port: 587 },
      globalTemplateVars: { fromAddress: 'shop@example.com', verifyEmailAddressUrl: 'https://shop.example.com/verify' },
    }),
  ],
};
