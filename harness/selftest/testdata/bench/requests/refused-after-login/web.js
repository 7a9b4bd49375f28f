const http = require('http'), { Pool, Client } = require('pg');
const pool = new Pool().on('error', () => {}); pool.options.connectionString = process.env.DATABASE_URL;
const q = (s, ...a) => pool.query(s, a);
http.createServer(async (req, res) => {
  let b = ''; for await (const p of req) b += p;
  try { res.statusCode = await handle(req.url, b ? JSON.parse(b) : {}) || 200; } catch (e) { console.error(e.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
async function handle(url, b) {
  if (url == '/login') return (await q('select 1 from users where name=$1', b.name)).rowCount ? 200 : 401;
  try { await q('insert into payouts values ($1,$2) on conflict do nothing', b.ref, b.cents); } catch { return 422; } // BUG: "refused", though saved
}
