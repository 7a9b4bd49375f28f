// Activates a top-up once it is paid. Both routes do the same.
const http = require('http'), { Pool } = require('pg');
const FIXED = process.env.FIXED === '1';
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const INACTIVE = 'select user_id, amount from topups where session = $1 and not active';

async function activate(session) {
  const [topup] = (await pool.query(INACTIVE, [session])).rows;
  if (!topup) return;
  const db = (await pool.connect()).on('error', () => {});
  try {
    await db.query('begin');
    await db.query('select pg_advisory_xact_lock($1)', [topup.user_id]);
    if (!FIXED || (await db.query(INACTIVE, [session])).rowCount) {
      await db.query('update users set balance = balance + $2 where id = $1', [topup.user_id, topup.amount]);
      await db.query('update topups set active = true where session = $1', [session]);
    }
    await db.query('commit');
    db.release();
  } catch (error) { db.release(true); throw error; }
}

http.createServer(async (req, res) => {
  let body = '';
  for await (const part of req) body += part;
  try { await activate(JSON.parse(body).session); } catch (error) { console.error(error.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
