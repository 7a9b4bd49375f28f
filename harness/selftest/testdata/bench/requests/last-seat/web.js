const http = require('http'), { Pool, Client } = require('pg');
const pool = new Pool().on('error', () => {}); pool.options.connectionString = process.env.DATABASE_URL;
const q = (s, ...a) => pool.query(s, a);
http.createServer(async (req, res) => {
  let b = ''; for await (const p of req) b += p;
  try { res.statusCode = await handle(req.url, b ? JSON.parse(b) : {}) || 200; } catch (e) { console.error(e.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
async function handle(url, b) { // one seat. BUG: two guests can both get it
  const { rows } = await q('select guest from bookings');
  if (rows.length) return rows[0].guest == b.guest ? 200 : 409;
  await q('insert into bookings values ($1, 4900) on conflict do nothing', b.guest);
}
