const http = require('http'), { Pool, Client } = require('pg');
const pool = new Pool().on('error', () => {}); pool.options.connectionString = process.env.DATABASE_URL;
const q = (s, ...a) => pool.query(s, a);
http.createServer(async (req, res) => {
  let b = ''; for await (const p of req) b += p;
  try { res.statusCode = await handle(req.url, b ? JSON.parse(b) : {}) || 200; } catch (e) { console.error(e.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
async function handle(url, b) { // BUG: no transaction: debited, never credited
  if (!(await q("insert into transfers values ($1,'started') on conflict do nothing", b.ref)).rowCount)
    return (await q('select state from transfers')).rows[0].state == 'done' ? 200 : 500;
  try {
    await q("update accounts set cents=cents-$1 where name='a'", b.cents);
    await q("update accounts set cents=cents+$1 where name='b'", b.cents);
    await q("update transfers set state='done'");
  } catch (e) { await q("update transfers set state='failed'"); throw e; }
}
