const http = require('http'), { Pool } = require('pg');
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
http.createServer(async (req, res) => {
  let body = ''; for await (const part of req) body += part;
  if (Date.now() / 1000 - req.headers['signed-at'] > 300) return res.writeHead(401).end();
  const event = JSON.parse(body);
  await fetch('https://api.stripe.com/v1/charges', {
    method: 'POST', body: new URLSearchParams({ amount: event.cents, currency: 'eur', source: 'tok_visa' }),
    headers: { Authorization: 'Bearer sk_test_1', ...(process.env.FIXED == 1 && { 'Idempotency-Key': event.id }) }, // BUG: no key
  });
  await pool.query('insert into gifts values ($1, $2) on conflict do nothing', [event.id, event.cents]);
  res.end();
}).listen(3000);
