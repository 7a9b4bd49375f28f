// Like Hatchet's workers, each registers with an id that the first of them has made up.
const { Client } = require('pg'), { randomUUID } = require('crypto'), { setTimeout: sleep } = require('timers/promises');
(async () => {
  const db = new Client({ connectionString: process.env.DATABASE_URL });
  await db.connect();
  await db.query(`insert into actions (name) values ('book') on conflict do nothing`);
  await db.query('insert into action_workers select id, $1 from actions', [randomUUID()]);
  for (; ; await sleep(5000)) {
    await db.query('begin');
    const { rows } = await db.query(`select * from orders where status = 'due' limit 1 for update skip locked`);
    for (const { id, cents } of rows) {
      await db.query('insert into ledger values ($1, $2)', [id, cents]);
      await db.query(`update orders set status = 'booked' where id = $1`, [id]);
    }
    await db.query('commit');
  }
})();
