// Ghost's first start runs its migrations. Then the site gets an owner, keys for Stripe, and two gifts that wait for payment.
async function setup() {
  await require('ghost/core/boot')({ server: false, frontend: false });
  const { knex } = require('ghost/core/server/data/db');

  await knex('users').update({ name: 'Ada', email: 'ada@example.com', status: 'active' });
  const settings = {
    stripe_secret_key: 'sk_test_example',
    stripe_publishable_key: 'pk_test_example',
    stripe_billing_portal_configuration_id: 'bpc_example',
    social_web: 'false',
    explore_ping: 'false',
  };
  for (const [key, value] of Object.entries(settings)) await knex('settings').where({ key }).update({ value });

  const tier = await knex('products').where({ type: 'paid' }).first();
  await knex('gifts').insert([1, 2].map((n) => ({
    id: `abcdefabcdefabcdefabcde${n}`, token: `gift-token-${n}`, buyer_email: `reader-${n}@example.com`,
    tier_id: tier.id, cadence: 'year', duration: 1, currency: 'usd', amount: 5000,
    status: 'payment_pending', stripe_checkout_session_id: `cs_${n}`, checkout_started_at: new Date(),
  })));
}

setup().then(() => process.exit(), (error) => { console.error(error); process.exit(1); });
