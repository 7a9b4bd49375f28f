const http = require('http'), { Pool, Client } = require('pg');
const pool = new Pool().on('error', () => {}); pool.options.connectionString = process.env.DATABASE_URL;
const q = (s, ...a) => pool.query(s, a);
http.createServer(async (req, res) => {
  let b = ''; for await (const p of req) b += p;
  try { res.statusCode = await handle(req.url, b ? JSON.parse(b) : {}) || 200; } catch (e) { console.error(e.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
async function handle(url, b) { // BUG: two withdrawals both pass the check, and the wallet goes below 0
  if ((await q('select 1 from withdrawals where ref=$1', b.ref)).rowCount) return 200;
  if ((await q('select cents from wallets')).rows[0].cents < 4900) return 402;
  await q('with w as (insert into withdrawals values ($1) on conflict do nothing returning 1) update wallets set cents=cents-4900 where exists (select 1 from w)', b.ref);
}
