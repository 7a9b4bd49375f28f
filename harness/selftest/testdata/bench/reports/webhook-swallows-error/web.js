// Upgrades a user when the provider reports a payment.
const http = require('http'), { Pool } = require('pg');
const FIXED = process.env.FIXED === '1';
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const processed = new Set();

async function handle(event) {
  if (processed.has(event.id)) return 200;
  try {
    await pool.query("update subscriptions set plan = 'pro', stripe_id = $2 where user_id = $1",
      [event.user, event.subscription]);
  } catch (error) {
    console.error('could not upgrade:', error.message);
    if (FIXED) return 500;
  }
  processed.add(event.id);
  return 200;
}

http.createServer(async (req, res) => {
  let body = '';
  for await (const part of req) body += part;
  res.statusCode = await handle(JSON.parse(body));
  res.end();
}).listen(3000);
