const http = require('http'), { Pool, Client } = require('pg');
const pool = new Pool().on('error', () => {}); pool.options.connectionString = process.env.DATABASE_URL;
const q = (s, ...a) => pool.query(s, a);
http.createServer(async (req, res) => {
  let b = ''; for await (const p of req) b += p;
  try { res.statusCode = await handle(req.url, b ? JSON.parse(b) : {}) || 200; } catch (e) { console.error(e.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
async function pay(ref, to, amount) {
  const r = await fetch('http://pay.example.com/v1/payouts', { method: 'POST', signal: AbortSignal.timeout(5000), headers: { 'content-type': 'application/json', 'idempotency-key': ref + to }, body: JSON.stringify({ to, amount }) });
  if (!r.ok) throw Error(r.status);
}
async function handle(url, b) {
  await pay(b.ref, 'seller', 4000); await pay(b.ref, 'courier', 700);
  await pay(b.ref, 'affiliate', 200).catch(() => {}); // BUG: swallowed
  await q("insert into orders values ($1,'paid') on conflict do nothing", b.ref);
}
