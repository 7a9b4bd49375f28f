// Ghost's first start runs its migrations. Then the site gets an owner, an API key, a subscriber and two drafts.
const ghost = require('./release');

async function setup() {
  await ghost('core/boot')({ server: false, frontend: false });
  const { knex } = ghost('core/server/data/db');
  const models = ghost('core/server/models');
  const internal = { context: { internal: true } };

  await knex('users').update({ name: 'Ada', email: 'ada@example.com', status: 'active' });
  await knex('settings').whereIn('key', ['social_web', 'explore_ping']).update({ value: 'false' });
  const integration = await models.Integration.add({ name: 'jobs' }, internal);
  await models.ApiKey.add({ id: 'a'.repeat(24), secret: 'b'.repeat(64), type: 'admin', integration_id: integration.id }, internal);
  const { id } = await knex('newsletters').first();
  // Ghost mails only members whose id, which begins with the time in seconds, is lower than the email's.
  await models.Member.add({ id: '1'.repeat(24), email: 'reader@example.com', email_disabled: false, newsletters: [{ id }] }, internal);
  for (const n of [1, 2]) await models.Post.add({ title: `Issue ${n}`, slug: `issue-${n}`, status: 'draft' }, internal);
}

setup().then(() => process.exit(), (error) => { console.error(error); process.exit(1); });
