// Ghost's first start runs its migrations. Then the site gets an owner and keys for Stripe.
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
  require('node:fs').writeFileSync('tier', tier.id);
}

setup().then(() => process.exit(), (error) => { console.error(error); process.exit(1); });
