const http = require('http'), { Pool, Client } = require('pg');
const pool = new Pool().on('error', () => {}); pool.options.connectionString = process.env.DATABASE_URL;
const q = (s, ...a) => pool.query(s, a);
http.createServer(async (req, res) => {
  let b = ''; for await (const p of req) b += p;
  try { res.statusCode = await handle(req.url, b ? JSON.parse(b) : {}) || 200; } catch (e) { console.error(e.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
async function handle(url, b) {
  if (url != '/orders') return (await q('select 1 from orders where ref=$1', 'a7')).rowCount ? 200 : 404;
  await q('insert into orders values ($1,$2) on conflict do nothing', b.ref, b.cents).catch(() => {}); // BUG: swallowed
  return 201;
}
