// Like Hatchet, it takes messages from a table, and never gives one back. Among its many writes, the kill at that one came too
// late for the limit on faults.
const http = require('http'), { Pool } = require('pg');
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const expired = process.env.FIXED == 1 ? ` or status = 'assigned' and taken_at < now() - interval '1 minute'` : ''; // BUG: no lease
http.createServer(async (req, res) => {
  for (const name of ['client', 'route']) await pool.query(`insert into seen values ('${name}') on conflict do nothing`);
  await pool.query('insert into messages (cents) values ($1) on conflict do nothing', [req.url.slice(1)]);
  res.end();
}).listen(3000);
setInterval(async () => {
  const { rows } = await pool.query(`update messages set status = 'assigned', taken_at = now() where status = 'pending'${expired} returning *`);
  for (const { cents } of rows) {
    await pool.query('insert into ledger values ($1) on conflict do nothing', [cents]);
    await pool.query(`update messages set status = 'done' where cents = $1`, [cents]);
  }
}, 5000);
